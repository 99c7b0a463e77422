package io.raftlog.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The JVM of a {@link ContenderMain}. Used by one thread.
 *
 * @param process the JVM
 * @param log the file that has the JVM's standard error
 */
record ContenderProcess(Process process, Path log) {
  /** A JVM that takes longer to respond is hanging, and is killed. */
  private static final Duration RESPONSE_LIMIT = Duration.ofMinutes(4);

  private static final Duration SHUTDOWN_LIMIT = Duration.ofSeconds(10);

  /** Sends a request without waiting for its response. */
  void send(String request) throws IOException {
    process.outputWriter().append(request).append('\n').flush();
  }

  /**
   * Waits for the response to the oldest unanswered request.
   *
   * @throws IOException if the request has failed, or the JVM has exited
   */
  String receive() throws IOException {
    CompletableFuture<Void> watchdog =
        CompletableFuture.runAsync(
            process::destroyForcibly,
            CompletableFuture.delayedExecutor(RESPONSE_LIMIT.toSeconds(), TimeUnit.SECONDS));
    String line = process.inputReader().readLine();
    watchdog.cancel(false);
    if (line != null && line.startsWith(ContenderMain.DONE)) {
      return line.substring(ContenderMain.DONE.length());
    }
    throw new IOException(
        "%s; see %s".formatted(line == null ? "the JVM has exited" : line, log.getFileName()));
  }

  String ask(String request) throws IOException {
    send(request);
    return receive();
  }

  /** Stops the JVM. Its shutdown hooks run first, because they stop the database servers. */
  void stop() throws InterruptedException {
    process.destroy();
    process.waitFor(SHUTDOWN_LIMIT.toSeconds(), TimeUnit.SECONDS);
    process.destroyForcibly().waitFor();
  }
}
