package io.raftlog.internal.shared;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Decodes the text that operators supply: tokens, access rules, PEM files and the input of the
 * command line. All of it must be UTF-8. Stateless.
 */
public final class TextInput {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private TextInput() {}

  /**
   * Decodes UTF-8, and drops a leading byte order mark. Returns empty if the bytes are malformed or
   * contain a NUL, because UTF-16 without a mark would otherwise pass as UTF-8.
   */
  public static Optional<String> decode(byte[] bytes) {
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.contains("\0")
          ? Optional.empty()
          : Optional.of(text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text);
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  /**
   * Reads a configuration file. Drops all byte order marks, because concatenated files have
   * several, and replaces no-break spaces, which come from copying a web page.
   *
   * @throws IllegalArgumentException if the file is not UTF-8, or has more than {@code maxBytes}
   */
  public static String read(Path file, int maxBytes) throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(maxBytes + 1);
    }
    if (bytes.length > maxBytes) {
      throw new IllegalArgumentException(
          "%s is longer than %s bytes; check that it is the right file".formatted(file, maxBytes));
    }
    return decode(bytes)
        .orElseThrow(
            () -> new IllegalArgumentException(file + " is not UTF-8 text; save it as UTF-8"))
        .replace(BYTE_ORDER_MARK, "")
        .replace('\u00A0', ' ');
  }

  /**
   * Returns a token without surrounding white space or byte order marks. An environment variable
   * that was filled from a file can contain both.
   */
  public static String stripToken(String token) {
    return token.replace(BYTE_ORDER_MARK, "").strip();
  }
}
