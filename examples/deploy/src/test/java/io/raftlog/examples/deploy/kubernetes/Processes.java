package io.raftlog.examples.deploy.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Starts the test's processes in one directory, and kills them at the end. Thread-safe. */
final class Processes implements AutoCloseable {
  private final Path directory;
  private final Path logs;
  private final Queue<Process> started = new ConcurrentLinkedQueue<>();

  Processes(Path directory, Path logs) {
    this.directory = directory;
    this.logs = logs;
  }

  /**
   * Starts a process whose output goes to {@code NAME.log}. It inherits only {@code PATH}, so that
   * it cannot find the developer's own Kubernetes cluster.
   */
  Process start(String name, List<String> command, Map<String, String> environment)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log(name).toFile()));
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().put("HOME", directory.toString());
    builder.environment().putAll(environment);
    Process process = builder.start();
    started.add(process);
    return process;
  }

  /** Runs a command to its end, and fails unless it succeeds. */
  void run(List<String> command) throws IOException, InterruptedException {
    int exitCode = start("commands", command, Map.of()).waitFor();
    assertThat(exitCode).as("exit code of %s; see %s", command, log("commands")).isZero();
  }

  private Path log(String name) {
    return logs.resolve(name + ".log");
  }

  @Override
  public void close() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
