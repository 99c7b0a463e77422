package io.raftlog.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Header;
import io.raftlog.Message;
import io.raftlog.RetryLaterException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts messages to and from outbox columns. Each stored header is a one-byte name length, the
 * name in UTF-8, a four-byte big-endian value length, and the value. The id header is not stored.
 */
final class StoredMessages {
  /**
   * The framing bytes that count toward the log's size limit, once per message and once per header.
   */
  private static final int OVERHEAD_BYTES = 5;

  private static final int UUID_CHARS = 36;

  /**
   * The bytes that a relayed message needs in addition to its stored columns: its framing and its
   * id header.
   */
  static final int EXTRA_BYTES = 2 * OVERHEAD_BYTES + Outbox.ID_HEADER.length() + UUID_CHARS;

  private StoredMessages() {}

  /** Returns a version 7 UUID. Its time prefix keeps a batch's rows together in the primary key. */
  static UUID newId() {
    UUID random = UUID.randomUUID();
    return new UUID(
        (System.currentTimeMillis() << 16) | 0x7000 | (random.getMostSignificantBits() & 0xfff),
        random.getLeastSignificantBits());
  }

  static byte[] encodeHeaders(Message message) {
    List<Header> headers =
        message.headers().stream()
            .filter(header -> !header.name().equals(Outbox.ID_HEADER))
            .toList();
    if (headers.size() >= Message.MAX_HEADERS) {
      throw new IllegalArgumentException(
          "an outbox message must have at most %d headers, but had %d"
              .formatted(Message.MAX_HEADERS - 1, headers.size()));
    }
    ByteBuffer out =
        ByteBuffer.allocate(
            headers.stream()
                .mapToInt(
                    header ->
                        OVERHEAD_BYTES
                            + header.name().getBytes(UTF_8).length
                            + header.value().remaining())
                .sum());
    for (Header header : headers) {
      byte[] name = header.name().getBytes(UTF_8);
      out.put((byte) name.length).put(name).putInt(header.value().remaining()).put(header.value());
    }
    return out.array();
  }

  static Message decode(UUID id, byte @Nullable [] key, byte[] headers, byte[] payload) {
    Message message = key == null ? Message.of(payload) : Message.of(payload).withKey(key);
    try {
      for (ByteBuffer in = ByteBuffer.wrap(headers); in.hasRemaining(); ) {
        String name = new String(take(in, Byte.toUnsignedInt(in.get())), UTF_8);
        message = message.withHeader(name, take(in, in.getInt()));
      }
      return message.withHeader(Outbox.ID_HEADER, id.toString().getBytes(UTF_8));
    } catch (RuntimeException e) {
      throw new RetryLaterException(
          "the row with id %s in raftlog_outbox has malformed headers; correct or delete the row"
              .formatted(id),
          Problems.RETRY_DELAY,
          e);
    }
  }

  static byte[] bytes(ByteBuffer buffer) {
    return take(buffer, buffer.remaining());
  }

  private static byte[] take(ByteBuffer in, int length) {
    Objects.checkFromIndexSize(in.position(), length, in.limit());
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
