package io.raftlog.trials.service;

import static io.raftlog.harness.NodeMain.tell;

import io.raftlog.Consistency;
import io.raftlog.LogStatus;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.StateStatus;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.ProcessCluster;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Runs inside a child process of a {@link ProcessCluster}. It starts an example service, and prints
 * the service's status for the parent process.
 */
public final class ServiceProcess {
  private static final long STATUS_MILLIS = 50;

  /** A running example, with its HTTP port. */
  public record Started(RaftLogNode node, String logId, Replicated<?> machine, int port) {}

  private ServiceProcess() {}

  /**
   * Starts the service, and prints the state machine's checksum for each line on standard input.
   * Halts the process when standard input closes.
   */
  public static void run(Callable<Started> start) {
    try {
      serve(start.call());
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void serve(Started service) throws IOException, InterruptedException {
    tell("port", service.port());
    var unused =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(
                () -> tellStatus(service), 0, STATUS_MILLIS, TimeUnit.MILLISECONDS);
    NodeMain.obey(
        line ->
            tell(
                "checksum",
                service
                    .machine()
                    .query(Consistency.LINEARIZABLE, ServiceProcess::checksum)
                    .join()));
  }

  private static void tellStatus(Started service) {
    StateStatus state = service.machine().status();
    LogStatus log = service.node().log(service.logId()).status();
    tell("start", log.startOffset());
    tell("end", log.endOffset());
    tell("snapshot", state.snapshotOffset());
    tell(ProcessCluster.LEADS, log.role() == LogStatus.Role.LEADER ? log.term() : -1);
    tell("ready", service.node().isReady() ? 1 : 0);
    if (state.failure().isPresent() || state.difference().isPresent()) {
      tell("faulty", 1);
    }
  }

  private static long checksum(StateMachine machine) {
    CRC32C crc = new CRC32C();
    try {
      machine.save(
          new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), crc)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return crc.getValue();
  }
}
