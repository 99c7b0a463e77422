package io.raftlog;

import io.raftlog.internal.shared.Buffers;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * A record header: a named value that is stored with the payload. A name may occur several times,
 * and the order of headers is preserved.
 *
 * @param name 1 to 255 bytes of UTF-8
 * @param value the buffer whose remaining bytes are the value; it is not copied
 */
public record Header(String name, ByteBuffer value) {
  /** Rejects null components. */
  public Header {
    Objects.requireNonNull(name, "header name must not be null");
    Objects.requireNonNull(value, "header value must not be null");
  }

  /**
   * Returns a view of the value with an independent position.
   *
   * @return the view; for a header that was read from a log, it is read-only and has position 0
   */
  @Override
  public ByteBuffer value() {
    return value.duplicate();
  }

  /**
   * Returns the value as text, as {@link Message#withTextHeader} has stored it.
   *
   * @return the value decoded as UTF-8, with U+FFFD in place of malformed bytes
   */
  public String text() {
    return Buffers.textOf(value);
  }
}
