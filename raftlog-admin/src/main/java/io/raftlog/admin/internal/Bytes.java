package io.raftlog.admin.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A payload, key or header value: text if it is UTF-8 without unusual control characters, else
 * Base64.
 */
public record Bytes(@Nullable String text, @Nullable String base64) {
  public static Bytes of(ByteBuffer bytes) {
    try {
      String text = UTF_8.newDecoder().decode(bytes.duplicate()).toString();
      if (text.chars().allMatch(c -> c >= ' ' || c == '\n' || c == '\r' || c == '\t')) {
        return new Bytes(text, null);
      }
    } catch (CharacterCodingException e) {
      // not text
    }
    return new Bytes(null, UTF_8.decode(Base64.getEncoder().encode(bytes.duplicate())).toString());
  }

  public byte[] decode() {
    if (text != null && base64 == null && UTF_8.newEncoder().canEncode(text)) {
      return text.getBytes(UTF_8);
    }
    if (text == null && base64 != null) {
      return Base64.getDecoder().decode(base64);
    }
    throw new IllegalArgumentException(
        "bytes need either \"text\" in valid Unicode, or \"base64\"");
  }
}
