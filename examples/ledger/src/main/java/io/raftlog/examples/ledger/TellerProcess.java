package io.raftlog.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a {@link Teller} in a process of its own, and restarts it after a kill. One thread at a time
 * may send requests, and any thread may kill the process.
 */
final class TellerProcess implements AutoCloseable {
  final String id;

  /** The number of responses since the last kill. */
  final AtomicInteger responses = new AtomicInteger();

  private final ProcessBuilder builder;
  private Process process;
  private boolean isKilled;
  private boolean isClosed;

  TellerProcess(String id, String members, Path directory) throws IOException {
    this.id = id;
    this.builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+DisplayVMOutputToStderr",
                "-Xlog:disable",
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.io.tmpdir=" + directory,
                "-classpath",
                System.getProperty("java.class.path"),
                Teller.class.getName(),
                id,
                members,
                directory.toString())
            .redirectError(
                ProcessBuilder.Redirect.appendTo(directory.resolve(id + ".log").toFile()));
    this.process = builder.start();
  }

  /** Sends a request, and repeats it until it is decided, as a real caller does after a timeout. */
  String request(String line) throws IOException, InterruptedException {
    while (true) {
      Process current = running();
      // A PrintWriter ignores a broken pipe. The missing response reveals it.
      new PrintWriter(current.outputWriter(UTF_8), true).println(line);
      String response = responseOf(current);
      if (response.isEmpty()) {
        current.waitFor();
      } else if (!response.equals(Teller.RETRY)) {
        responses.incrementAndGet();
        return response;
      } else {
        Thread.sleep(50);
      }
    }
  }

  /** Returns the next line of a process, or an empty string if the process has ended. */
  private static String responseOf(Process process) {
    try {
      String line = process.inputReader(UTF_8).readLine();
      return line == null ? "" : line;
    } catch (IOException killed) {
      return "";
    }
  }

  private synchronized Process running() throws IOException {
    if (!process.isAlive()) {
      if (!isKilled || isClosed) {
        throw new IllegalStateException(
            "%s has exited with status %s; see %s"
                .formatted(id, process.exitValue(), builder.redirectError().file()));
      }
      isKilled = false;
      responses.set(0);
      process = builder.start();
    }
    return process;
  }

  /** Kills the process as {@code kill -9} does. The next request restarts it. */
  synchronized void kill() {
    isKilled = true;
    process.destroyForcibly().onExit().join();
    responses.set(0);
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    kill();
  }
}
