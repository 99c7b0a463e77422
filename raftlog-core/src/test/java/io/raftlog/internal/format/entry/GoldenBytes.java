package io.raftlog.internal.format.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/** Compares bytes with a golden file of hexadecimal digits. Whitespace in the file is ignored. */
public final class GoldenBytes {
  private static final int BYTES_A_LINE = 32;

  private GoldenBytes() {}

  /**
   * Asserts that the bytes match a golden file. After an intended change, run with {@code
   * -Dgolden.update=true} to rewrite the file, and review the diff before you commit it.
   *
   * @param resource the file below golden/, without .hex
   * @param actual the bytes to check
   * @param whenChanged the consequence of a difference, for the failure message
   */
  public static void assertGolden(String resource, byte[] actual, String whenChanged) {
    if (Boolean.getBoolean("golden.update")) {
      write(resource, actual);
      return;
    }
    assertThat(hex(actual))
        .as("golden/%s.hex%n%s", resource, whenChanged)
        .isEqualTo(hex(read(resource)));
  }

  /** Asserts that the remaining bytes of a buffer match a golden file. */
  public static void assertGolden(String resource, ByteBuffer actual, String whenChanged) {
    assertGolden(resource, SampleEntries.bytes(actual), whenChanged);
  }

  /**
   * Returns the bytes of a golden file.
   *
   * @param resource the file below golden/, without .hex
   */
  public static byte[] read(String resource) {
    String path = "/golden/" + resource + ".hex";
    try (InputStream file = GoldenBytes.class.getResourceAsStream(path)) {
      if (file == null) {
        return fail("src/test/resources" + path + " is missing");
      }
      String digits = new String(file.readAllBytes(), StandardCharsets.US_ASCII);
      return HexFormat.of().parseHex(digits.replaceAll("\\s", ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void write(String resource, byte[] bytes) {
    try {
      Files.writeString(Path.of("src/test/resources/golden/" + resource + ".hex"), hex(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Formats bytes as in a golden file, so that a failure's output can be pasted into the file. */
  private static String hex(byte[] bytes) {
    StringBuilder lines = new StringBuilder();
    for (int from = 0; from < bytes.length; from += BYTES_A_LINE) {
      int to = Math.min(from + BYTES_A_LINE, bytes.length);
      lines.append(HexFormat.of().formatHex(bytes, from, to)).append('\n');
    }
    return lines.toString();
  }
}
