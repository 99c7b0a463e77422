package io.raftlog.trials.jobs;

import io.raftlog.examples.jobs.JobsService;
import io.raftlog.examples.jobs.Settings;
import io.raftlog.trials.service.ServiceProcess;
import java.nio.file.Path;

/** Runs the job queue example as a child process of {@link JobsTrial}. */
public final class JobsProcess {
  static final String SETTINGS = "jobs.properties";

  private JobsProcess() {}

  public static void main(String[] arguments) {
    ServiceProcess.run(
        () -> {
          JobsService service =
              JobsService.start(Settings.read(Path.of(arguments[1], SETTINGS)), arguments[0]);
          return new ServiceProcess.Started(
              service.node(), JobsService.LOG, service.machine(), service.web().port());
        });
  }
}
