package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the figures in the tables of limits.md, by the text of a row's first cell. */
final class HeapFigures {
  private final List<String> lines;

  HeapFigures() throws IOException {
    lines = Files.readAllLines(Path.of("..", "..", "docs", "reference", "limits.md"));
  }

  /** Returns the bytes of a share such as "1/16" of this JVM's maximum heap. */
  long share(String use) {
    return Runtime.getRuntime().maxMemory() / Long.parseLong(find(use, "1/(\\d+)").group(1));
  }

  /** Returns the bytes of a size such as "25 kB" or "0.8 MB". */
  long bytes(String use) {
    Matcher size = find(use, "([\\d.]+) (k|M)B");
    return Math.round(Double.parseDouble(size.group(1)) * (size.group(2).equals("k") ? 1e3 : 1e6));
  }

  private Matcher find(String use, String figure) {
    List<String> rows = lines.stream().filter(line -> line.startsWith("| " + use)).toList();
    assertThat(rows).as("rows of limits.md for: " + use).hasSize(1);
    Matcher matcher = Pattern.compile(figure).matcher(rows.get(0).split("\\|", -1)[2]);
    assertThat(matcher.find()).as("a figure in " + rows.get(0)).isTrue();
    return matcher;
  }
}
