package io.raftlog.admin.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.internal.shared.Buffers;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A payload, key or header value: text if it is UTF-8 without unusual control characters, else
 * Base64.
 *
 * @param size the full length in bytes if the value was shortened, and otherwise null
 */
public record Bytes(@Nullable String text, @Nullable String base64, @Nullable Integer size) {
  private static final int REPLACEMENT_CHARACTER = 0xFFFD;

  public Bytes(@Nullable String text, @Nullable String base64) {
    this(text, base64, null);
  }

  /** Encodes at most the first {@code maxBytes} of a value. */
  public static Bytes of(ByteBuffer bytes, int maxBytes) {
    if (bytes.remaining() <= maxBytes) {
      return of(bytes);
    }
    // Move the cut back to the start of a UTF-8 character, by up to three bytes. A cut within a
    // character would make the text invalid, so it would be shown as Base64.
    int length = maxBytes;
    while (length > Math.max(0, maxBytes - 3)
        && (bytes.get(bytes.position() + length) & 0xC0) == 0x80) {
      length--;
    }
    Bytes prefix = of(bytes.slice(bytes.position(), length));
    return new Bytes(prefix.text, prefix.base64, bytes.remaining());
  }

  public static Bytes of(ByteBuffer bytes) {
    byte[] array = Buffers.bytesOf(bytes);
    if (!hasUnusualControl(array)) {
      // The constructor is much faster than a CharsetDecoder, but replaces invalid UTF-8 silently.
      String text = new String(array, UTF_8);
      if (text.indexOf(REPLACEMENT_CHARACTER) < 0 || Arrays.equals(text.getBytes(UTF_8), array)) {
        return new Bytes(text, null);
      }
    }
    return new Bytes(null, Base64.getEncoder().encodeToString(array));
  }

  private static boolean hasUnusualControl(byte[] bytes) {
    for (byte b : bytes) {
      if (b >= 0 && b < ' ' && b != '\n' && b != '\r' && b != '\t') {
        return true;
      }
    }
    return false;
  }

  public byte[] decode() {
    if (size != null) {
      throw new IllegalArgumentException(
          "the value was shortened from %s bytes; use the whole value".formatted(size));
    }
    if (text != null && base64 == null) {
      // An unpaired surrogate is encoded as a question mark, so it does not survive a round trip.
      byte[] bytes = text.getBytes(UTF_8);
      if (new String(bytes, UTF_8).equals(text)) {
        return bytes;
      }
    }
    if (text == null && base64 != null) {
      return Base64.getDecoder().decode(base64);
    }
    throw new IllegalArgumentException(
        "bytes need either \"text\" in valid Unicode, or \"base64\"");
  }
}
