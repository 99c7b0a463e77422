package io.raftlog.internal.machine;

import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.StateOptions;
import io.raftlog.internal.format.entry.RecordBodies;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command's request id, with the limits of the node that took it. It is the command's only
 * header, big-endian: u64 expiry, u32 most requests, u64 most bytes, and the id.
 */
record Request(String id, long expiryNanos, int maxRequests, long maxBytes) {
  private static final String HEADER = MachineLog.REQUEST_HEADER;
  private static final int FIXED_BYTES = 8 + 4 + 8;
  private static final int MAX_ID_BYTES = 255;

  /** Checks an id, and encodes it with its command. */
  static RecordBodies encode(String id, byte[] command, StateOptions options) {
    byte[] utf8 = id.getBytes(StandardCharsets.UTF_8);
    if (utf8.length == 0
        || utf8.length > MAX_ID_BYTES
        || !id.equals(new String(utf8, StandardCharsets.UTF_8))) {
      throw new IllegalArgumentException(
          "a request id must be valid Unicode text of 1 to 255 bytes of UTF-8, has " + utf8.length);
    }
    ByteBuffer to = ByteBuffer.allocate(FIXED_BYTES + utf8.length);
    to.putLong(options.requestExpiry().toNanos()).putInt(options.maxRequests());
    to.putLong(options.maxRequestBytes()).put(utf8);
    return RecordBodies.ofMessages(List.of(Message.of(command).withHeader(HEADER, to.array())));
  }

  /** The request of a command, or null if it has none. */
  static @Nullable Request of(LogRecord command) {
    if (command.headers().size() != 1 || !command.headers().get(0).name().equals(HEADER)) {
      return null;
    }
    ByteBuffer from = command.headers().get(0).value();
    if (from.remaining() <= FIXED_BYTES || from.remaining() > FIXED_BYTES + MAX_ID_BYTES) {
      return null;
    }
    long expiryNanos = from.getLong();
    int maxRequests = from.getInt();
    long maxBytes = from.getLong();
    return new Request(
        StandardCharsets.UTF_8.decode(from).toString(), expiryNanos, maxRequests, maxBytes);
  }
}
