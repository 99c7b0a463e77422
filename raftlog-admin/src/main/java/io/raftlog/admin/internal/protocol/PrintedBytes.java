package io.raftlog.admin.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.internal.shared.Printable;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

/** The forms in which the command line prints bytes. Searches accept the same forms. */
public final class PrintedBytes {
  static final String BASE64 = "base64:";

  private PrintedBytes() {}

  /** Prints a key as text, or in Base64 if it would need an escape. */
  public static String key(Bytes key) {
    String text = key.text();
    if (text == null) {
      return BASE64 + key.base64();
    }
    return Printable.of(text).equals(text)
        ? text
        : BASE64 + Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  /** Prints a payload or header value as text with escapes, or in Base64 if it is mostly binary. */
  public static String value(Bytes value) {
    String base64 = value.base64();
    return Printable.of(
        base64 == null
            ? value.text()
            : escapeBinary(Base64.getDecoder().decode(base64)).orElse(BASE64 + base64));
  }

  /**
   * Decodes UTF-8, and writes each invalid byte or control character as a hexadecimal escape.
   * Returns empty if most bytes need an escape.
   */
  private static Optional<String> escapeBinary(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer valid = CharBuffer.allocate(bytes.length);
    StringBuilder text = new StringBuilder();
    int escapes = 0;
    while (in.hasRemaining()) {
      boolean isMalformed = decoder.decode(in, valid.clear(), true).isError();
      for (valid.flip(); valid.hasRemaining(); ) {
        char c = valid.get();
        if (c >= ' ' || c == '\n' || c == '\r' || c == '\t') {
          text.append(c);
        } else {
          text.append(escape((byte) c));
          escapes++;
        }
      }
      if (isMalformed) {
        text.append(escape(in.get()));
        escapes++;
      }
    }
    return escapes > bytes.length / 2 ? Optional.empty() : Optional.of(text.toString());
  }

  private static String escape(byte value) {
    return "\\x" + HexFormat.of().toHexDigits(value);
  }
}
