package io.raftlog;

import io.raftlog.internal.shared.InputSizes;
import io.raftlog.internal.shared.Printable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A payload to append, with an optional key and optional headers. The log stores key and headers
 * but does not interpret them. Immutable.
 *
 * <pre>{@code
 * Message.ofText("3 teas").withTextKey("customer 7").withTextHeader("type", "order")
 * }</pre>
 *
 * <p>No log accepts more than 16 MiB, so each method that would create a larger message throws
 * {@link IllegalArgumentException} before it copies anything. The append checks the log's own
 * limit.
 */
public final class Message {
  /** The maximum number of headers in a message. */
  public static final int MAX_HEADERS = 255;

  private static final int MAX_NAME_BYTES = 255;

  private final byte[] payload;
  private final byte @Nullable [] key;
  private final List<Header> headers;

  private Message(byte[] payload, byte @Nullable [] key, List<Header> headers) {
    this.payload = payload;
    this.key = key;
    this.headers = headers;
  }

  /**
   * Creates a message without key and headers.
   *
   * @param payload copied; may be empty
   * @return the message
   */
  public static Message of(byte[] payload) {
    Objects.requireNonNull(payload, "payload must not be null");
    InputSizes.check("the payload", payload.length);
    return new Message(payload.clone(), null, List.of());
  }

  /**
   * Creates a message whose payload is text, without key and headers. {@link LogRecord#text} reads
   * the text.
   *
   * @param text stored as UTF-8; may be empty
   * @return the message
   * @throws IllegalArgumentException when the text is not valid Unicode
   */
  public static Message ofText(String text) {
    return new Message(utf8(text, "payload", 0), null, List.of());
  }

  /**
   * Returns a copy of this message with the given key, which replaces any earlier key.
   *
   * @param newKey copied; may be empty
   * @return the message
   */
  public Message withKey(byte[] newKey) {
    Objects.requireNonNull(newKey, "key must not be null");
    InputSizes.check("the message", bytesWithoutKey() + newKey.length);
    return new Message(payload, newKey.clone(), headers);
  }

  /**
   * Returns a copy of this message with the given text as its key, which replaces any earlier key.
   *
   * @param newKey stored as UTF-8; may be empty
   * @return the message
   * @throws IllegalArgumentException when the key is not valid Unicode
   */
  public Message withTextKey(String newKey) {
    return new Message(payload, utf8(newKey, "key", bytesWithoutKey()), headers);
  }

  private long bytesWithoutKey() {
    return InputSizes.of(this) - (key == null ? 0 : key.length);
  }

  /**
   * Returns a copy of this message with one more header at the end.
   *
   * @param name 1 to 255 bytes of UTF-8
   * @param value copied; may be empty
   * @return the message
   * @throws IllegalArgumentException when the name is empty, too long or not valid Unicode, or the
   *     message already has {@link #MAX_HEADERS} headers
   */
  public Message withHeader(String name, byte[] value) {
    long nameBytes = InputSizes.utf8Length(name);
    if (nameBytes == 0 || nameBytes > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "a header name must be 1 to 255 bytes of UTF-8, but was " + nameBytes);
    }
    if (!InputSizes.isUnicode(name)) {
      throw new IllegalArgumentException(
          "header name contains an unpaired surrogate: " + Printable.of(name));
    }
    if (headers.size() == MAX_HEADERS) {
      throw new IllegalArgumentException("a message has at most " + MAX_HEADERS + " headers");
    }
    InputSizes.check("the message", InputSizes.of(this) + nameBytes + value.length);
    List<Header> more = new ArrayList<>(headers);
    more.add(new Header(name, ByteBuffer.wrap(value.clone()).asReadOnlyBuffer()));
    return new Message(payload, key, List.copyOf(more));
  }

  /**
   * Returns a copy of this message with one more header at the end, whose value is text. {@link
   * Header#text} reads the text.
   *
   * @param name 1 to 255 bytes of UTF-8
   * @param value stored as UTF-8; may be empty
   * @return the message
   * @throws IllegalArgumentException when the value is not valid Unicode, or as in {@link
   *     #withHeader}
   */
  public Message withTextHeader(String name, String value) {
    return withHeader(name, utf8(value, "header value", InputSizes.of(this)));
  }

  /** Encodes text. {@link String#getBytes} would silently store "?" for an unpaired surrogate. */
  private static byte[] utf8(String text, String part, long otherBytes) {
    Objects.requireNonNull(text, () -> part + " must not be null");
    InputSizes.check("the message", otherBytes + InputSizes.utf8Length(text));
    return InputSizes.utf8(part, text);
  }

  /**
   * Returns the payload.
   *
   * @return read-only, from position 0 to its limit
   */
  public ByteBuffer payload() {
    return ByteBuffer.wrap(payload).asReadOnlyBuffer();
  }

  /**
   * Returns the key.
   *
   * @return read-only, from position 0 to its limit; null when there is none
   */
  public @Nullable ByteBuffer key() {
    return key == null ? null : ByteBuffer.wrap(key).asReadOnlyBuffer();
  }

  /**
   * Returns the headers.
   *
   * @return in the order in which they were added; unmodifiable
   */
  public List<Header> headers() {
    return headers;
  }

  /**
   * Compares the payloads, the keys and the headers by content. The order of the headers matters,
   * and an empty key differs from no key.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Message message
        && Arrays.equals(key, message.key)
        && headers.equals(message.headers)
        && Arrays.equals(payload, message.payload);
  }

  @Override
  public int hashCode() {
    return Objects.hash(Arrays.hashCode(key), headers, Arrays.hashCode(payload));
  }

  /**
   * Returns one line with the header names and the sizes of the key and the payload. It omits the
   * payload, the key and the header values, because they may be confidential.
   */
  @Override
  public String toString() {
    return "Message[key=%s, headers=%s, payload=%s bytes]"
        .formatted(
            key == null ? "none" : key.length + " bytes",
            Printable.of(headers.stream().map(Header::name).toList()),
            payload.length);
  }
}
