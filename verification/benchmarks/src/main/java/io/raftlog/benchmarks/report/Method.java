package io.raftlog.benchmarks.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Says how each table was measured. The texts are in {@code method.md}, each under a line {@code #
 * key}, so that a report describes only the runs that it shows.
 */
final class Method {
  private static final String RESOURCE = "method.md";

  private Method() {}

  /** Returns a title and the text for a key, if there is one, each followed by an empty line. */
  static List<String> heading(String title, String key) {
    List<String> lines = new ArrayList<>(List.of(title, ""));
    lines.addAll(text(key));
    return lines;
  }

  /** Returns the text for a key, followed by an empty line; nothing if there is no text. */
  static List<String> text(String key) {
    List<String> text = read().lines().dropWhile(line -> !line.equals("# " + key)).skip(1).toList();
    String paragraphs =
        String.join("\n", text.stream().takeWhile(line -> !line.startsWith("# ")).toList()).strip();
    return paragraphs.isEmpty() ? List.of() : List.of(paragraphs, "");
  }

  private static String read() {
    try (InputStream stream = Method.class.getResourceAsStream(RESOURCE)) {
      if (stream == null) {
        throw new IOException("resource " + RESOURCE + " is missing");
      }
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
