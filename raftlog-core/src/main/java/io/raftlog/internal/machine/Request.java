package io.raftlog.internal.machine;

import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.StateOptions;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.entry.RequestIds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command's request id, together with the request-id table's limits on the node that accepted the
 * command. It is stored in the command's first header, big-endian: u64 expiry, u32 maximum
 * requests, u64 maximum bytes, and the id. An id that is scoped to a principal adds a second header
 * with the principal's name in UTF-8.
 */
record Request(RequestId id, long expiryNanos, int maxRequests, long maxBytes) {
  private static final String HEADER = RecordBodies.REQUEST_HEADER;
  private static final String SCOPE_HEADER = "raftlog.scope";
  private static final int FIXED_BYTES = 8 + 4 + 8;
  private static final int MAX_ID_BYTES = RequestIds.MAX_BYTES;

  /** Validates a request id, and encodes the command as a record with the id in its headers. */
  static RecordBodies encode(RequestId id, byte[] command, StateOptions options) {
    RequestIds.check(id.text());
    byte[] utf8 = id.text().getBytes(StandardCharsets.UTF_8);
    ByteBuffer to = ByteBuffer.allocate(FIXED_BYTES + utf8.length);
    to.putLong(options.requestExpiry().toNanos()).putInt(options.maxRequests());
    to.putLong(options.maxRequestBytes()).put(utf8);
    Message message = Message.of(command).withHeader(HEADER, to.array());
    if (id.isScoped()) {
      message = message.withHeader(SCOPE_HEADER, id.scope().getBytes(StandardCharsets.UTF_8));
    }
    return RecordBodies.ofMessages(List.of(message));
  }

  /** Decodes a command's request headers. Returns null if the command has no request id. */
  static @Nullable Request of(LogRecord command) {
    return of(command.headers());
  }

  static @Nullable Request of(List<Header> headers) {
    boolean isScoped =
        headers.size() == 2
            && headers.get(1).name().equals(SCOPE_HEADER)
            && headers.get(1).value().remaining() <= MAX_ID_BYTES;
    if ((headers.size() != 1 && !isScoped) || !headers.get(0).name().equals(HEADER)) {
      return null;
    }
    ByteBuffer from = headers.get(0).value();
    if (from.remaining() <= FIXED_BYTES || from.remaining() > FIXED_BYTES + MAX_ID_BYTES) {
      return null;
    }
    long expiryNanos = from.getLong();
    int maxRequests = from.getInt();
    long maxBytes = from.getLong();
    RequestId id = new RequestId(text(from), isScoped ? text(headers.get(1).value()) : "");
    return new Request(id, expiryNanos, maxRequests, maxBytes);
  }

  private static String text(ByteBuffer utf8) {
    return StandardCharsets.UTF_8.decode(utf8).toString();
  }
}
