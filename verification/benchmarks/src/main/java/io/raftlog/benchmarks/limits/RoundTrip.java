package io.raftlog.benchmarks.limits;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Sends bytes over loopback and waits for the response. Both sides block in the kernel while they
 * wait.
 */
final class RoundTrip implements Stopwatch.Operation {
  static final int MESSAGE_BYTES = Echo.ANSWER_BYTES;

  private final ByteBuffer message = ByteBuffer.allocateDirect(MESSAGE_BYTES);
  private final Echo echo;

  private RoundTrip(Echo echo) {
    this.echo = echo;
  }

  static RoundTrip connect() throws IOException {
    return new RoundTrip(Echo.connect(MESSAGE_BYTES, () -> {}));
  }

  @Override
  public void run() throws IOException {
    echo.send(message);
    boolean answered = false;
    while (!answered) {
      answered = echo.receive();
    }
  }

  @Override
  public void close() throws IOException {
    echo.close();
  }
}
