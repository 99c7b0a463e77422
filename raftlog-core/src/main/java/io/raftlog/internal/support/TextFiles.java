package io.raftlog.internal.support;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Decodes the files that operators write, such as tokens, access rules and PEM files. */
public final class TextFiles {
  /**
   * The charsets that are recognized by their byte order marks. UTF-32LE is tried before UTF-16LE,
   * because its mark begins with that of UTF-16LE.
   */
  private static final List<Charset> MARKED =
      List.of(UTF_8, Charset.forName("UTF-32LE"), Charset.forName("UTF-32BE"), UTF_16LE, UTF_16BE);

  private TextFiles() {}

  /**
   * Reads a file in UTF-8, UTF-16 or UTF-32. Removes all byte order marks, because concatenated
   * files have several, and replaces no-break spaces, which come from copying a web page.
   *
   * @throws IllegalArgumentException if the file has more than {@code maxBytes}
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
    return new String(bytes, charsetOf(bytes)).replace("\uFEFF", "").replace('\u00A0', ' ');
  }

  /**
   * Detects a file's charset from its byte order mark. Without a mark, a zero in one of the first
   * two bytes reveals UTF-16, because these files begin with an ASCII character.
   */
  private static Charset charsetOf(byte[] bytes) throws IOException {
    Charset marked = skipMark(new ByteArrayInputStream(bytes));
    if (marked.equals(UTF_8) && bytes.length >= 2 && (bytes[0] == 0) != (bytes[1] == 0)) {
      return bytes[0] == 0 ? UTF_16BE : UTF_16LE;
    }
    return marked;
  }

  /** Returns whether {@link #read} found bytes in this text that it could not decode. */
  public static boolean isMalformed(String text) {
    return text.indexOf('\uFFFD') >= 0;
  }

  /**
   * Skips a byte order mark and returns its charset, or UTF-8 if there is no mark. Reads only while
   * the bytes match, so it does not block after a line that was typed in a terminal.
   *
   * @param in a stream that supports {@link InputStream#mark}
   */
  public static Charset skipMark(InputStream in) throws IOException {
    for (Charset charset : MARKED) {
      byte[] mark = "\uFEFF".getBytes(charset);
      in.mark(mark.length);
      int matched = 0;
      while (matched < mark.length && in.read() == Byte.toUnsignedInt(mark[matched])) {
        matched++;
      }
      if (matched == mark.length) {
        return charset;
      }
      in.reset();
    }
    return UTF_8;
  }
}
