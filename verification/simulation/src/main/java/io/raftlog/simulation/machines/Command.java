package io.raftlog.simulation.machines;

import io.raftlog.LogRecord;
import java.nio.ByteBuffer;

/**
 * A command of the simulated application.
 *
 * @param number unique, except that a client retries a command with a request id
 * @param request the number in its request id; 0 without one
 * @param timerMillis the delay of the timer that it sets; 0 for none
 * @param poisons a bit mask of the nodes on which applying the command throws
 */
record Command(int number, int request, int timerMillis, int poisons) {
  private static final int BYTES = 4 * Integer.BYTES;

  /** Every fourth command ends with zeros, so that its entry is worth compressing. */
  private static final int PADDED_BYTES = 200;

  /** The bit mask of a command that throws on all nodes, even if they run corrected code. */
  static final int ALL = -1;

  static Command of(LogRecord record) {
    ByteBuffer from = record.payload();
    return new Command(from.getInt(), from.getInt(), from.getInt(), from.getInt());
  }

  byte[] encode() {
    return ByteBuffer.allocate(number % 4 == 0 ? PADDED_BYTES : BYTES)
        .putInt(number)
        .putInt(request)
        .putInt(timerMillis)
        .putInt(poisons)
        .array();
  }

  String requestId() {
    return "r" + request;
  }
}
