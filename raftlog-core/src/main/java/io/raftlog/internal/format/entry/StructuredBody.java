package io.raftlog.internal.format.entry;

import io.raftlog.Header;
import io.raftlog.Message;
import io.raftlog.internal.shared.Buffers;
import io.raftlog.internal.shared.InputSizes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of a record with a key or headers; see {@link EntryLayout}.
 *
 * @param key the key, or null
 * @param headers in their order
 * @param payload the payload
 */
public record StructuredBody(@Nullable ByteBuffer key, List<Header> headers, ByteBuffer payload) {
  /** The header with a conditional append's id, on the first event of each key. */
  public static final String APPEND_ID_HEADER = "raftlog-append-id";

  private static final int NO_KEY = -1;

  /** Returns the value of the header {@link #APPEND_ID_HEADER}, or null if there is none. */
  public @Nullable ByteBuffer appendId() {
    ByteBuffer id = null;
    for (Header header : headers) {
      id = header.name().equals(APPEND_ID_HEADER) ? header.value() : id;
    }
    return id;
  }

  /** Returns the length of a message's record body, without encoding the message. */
  public static long lengthOf(Message message) {
    boolean isPlain = message.key() == null && message.headers().isEmpty();
    return isPlain ? message.payload().remaining() : structuredLengthOf(message);
  }

  private static long structuredLengthOf(Message message) {
    return 4 + 1 + (1L + 4) * message.headers().size() + InputSizes.of(message);
  }

  static byte[] encode(Message message) {
    ByteBuffer key = message.key();
    ByteBuffer to = ByteBuffer.allocate(Math.toIntExact(structuredLengthOf(message)));
    to.putInt(key == null ? NO_KEY : key.remaining());
    if (key != null) {
      to.put(key);
    }
    to.put((byte) message.headers().size());
    for (Header header : message.headers()) {
      byte[] name = header.name().getBytes(StandardCharsets.UTF_8);
      ByteBuffer value = header.value();
      to.put((byte) name.length).put(name);
      to.putInt(value.remaining()).put(value);
    }
    to.put(message.payload());
    return to.array();
  }

  /**
   * Decodes a body.
   *
   * @param body from position to limit; its position moves
   * @return the parts, as views of the buffer
   * @throws MalformedEntryException when the bytes are not such a body
   */
  public static StructuredBody decode(ByteBuffer body) {
    int keyLength = length(body, Integer.BYTES);
    ByteBuffer key = keyLength == NO_KEY ? null : view(body, keyLength);
    int count = length(body, 1);
    List<Header> headers = count == 0 ? List.of() : new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ByteBuffer name = view(body, length(body, 1));
      ByteBuffer value = view(body, length(body, Integer.BYTES));
      headers.add(new Header(Buffers.textOf(name), value));
    }
    return new StructuredBody(key, List.copyOf(headers), view(body, body.remaining()));
  }

  /**
   * Validates a body as {@link #decode} does, but without creating objects. Advances the buffer's
   * position.
   */
  static void check(ByteBuffer body) {
    int keyLength = length(body, Integer.BYTES);
    skip(body, keyLength == NO_KEY ? 0 : keyLength);
    for (int count = length(body, 1); count > 0; count--) {
      skip(body, length(body, 1));
      skip(body, length(body, Integer.BYTES));
    }
  }

  /** Returns a view of the key in an already validated body, or null if the body has no key. */
  public static @Nullable ByteBuffer keyAt(ByteBuffer bytes, int bodyAt) {
    int length = bytes.getInt(bodyAt);
    return length == NO_KEY ? null : bytes.slice(bodyAt + Integer.BYTES, length);
  }

  private static void skip(ByteBuffer body, int length) {
    if (length < 0 || length > body.remaining()) {
      throw new MalformedEntryException(
          "malformed record: a key, header or payload of "
              + length
              + " bytes, of "
              + body.remaining());
    }
    body.position(body.position() + length);
  }

  private static int length(ByteBuffer body, int bytes) {
    if (body.remaining() < bytes) {
      throw new MalformedEntryException("malformed record: key and headers end too early");
    }
    return bytes == 1 ? body.get() & 0xff : body.getInt();
  }

  private static ByteBuffer view(ByteBuffer body, int length) {
    int from = body.position();
    skip(body, length);
    ByteBuffer view = body.slice(from, length);
    return view.isReadOnly() ? view : view.asReadOnlyBuffer();
  }
}
