package io.raftlog.admin.internal;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads text as editors and shells save it, with or without a byte order mark. */
public final class SavedText {
  /** The mark of UTF-32LE begins with that of UTF-16LE, so it comes first. */
  private static final List<Charset> MARKED =
      List.of(UTF_8, Charset.forName("UTF-32LE"), Charset.forName("UTF-32BE"), UTF_16LE, UTF_16BE);

  private SavedText() {}

  /** Reads a file, of which at most so many bytes count. */
  public static String read(Path file, int maxBytes) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      Charset charset = skipMark(in);
      return new String(in.readNBytes(maxBytes), charset);
    }
  }

  /**
   * Skips a byte order mark, and returns the charset that it names; UTF-8 if there is none. Reads
   * only as far as the bytes match, so it does not wait for more than a typed line.
   *
   * @param in supports {@link InputStream#mark}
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
