package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that README's figures are copies of the figures on the generated page. */
class ReadmeFiguresTest {
  private static final Path PROJECT = Path.of("..", "..");
  private static final Pattern COMMIT = Pattern.compile("(?m)(?:[Cc]ommit|^\\|) ([0-9a-f]{8,})");
  private static final Pattern TABLE = Pattern.compile("(?m)(^\\|.*\\R?)+");

  private record Cell(String row, String column, String figure) {
    /** Whether this cell copies another. README may omit the start of a column's name. */
    boolean isCopyOf(Cell source) {
      return row.equals(source.row)
          && figure.equals(source.figure)
          && source.column.replace(",", "").endsWith(column);
    }
  }

  @Test
  void shouldCopyEachFigureFromTheSameRowAndColumnOfTheBenchmarksPage() throws IOException {
    // A waiting handler is limited by its sleep, so only its rows need no warm JVM.
    List<Cell> generated =
        cells(benchmarks().replace("*not warm:* 16 threads wait", "16 threads wait"));

    assertThat(cells(readmeSection("How fast")))
        .isNotEmpty()
        .filteredOn(cell -> generated.stream().noneMatch(cell::isCopyOf))
        .as("figures in README.md that the benchmarks page does not have")
        .isEmpty();
    assertThat(readmeSection("How fast")).doesNotContain("not warm");
  }

  @Test
  void shouldNameTheOneUnmodifiedCommitThatWasMeasured() throws IOException {
    assertThat(commits(readmeSection("How fast"))).hasSize(1).isEqualTo(commits(benchmarks()));
    assertThat(benchmarks()).doesNotContain("uncommitted changes");
  }

  /** Returns the cells of all tables, without the names of their rows and columns. */
  private static List<Cell> cells(String text) {
    List<Cell> cells = new ArrayList<>();
    for (MatchResult table : TABLE.matcher(text).results().toList()) {
      List<String[]> rows = table.group().lines().map(line -> line.split("\\|", -1)).toList();
      String[] header = rows.get(0);
      for (String[] row : rows.subList(2, rows.size())) {
        // A line begins and ends with a bar, so its first and last parts are empty.
        for (int i = 2; i < row.length - 1; i++) {
          cells.add(new Cell(row[1].strip(), header[i].strip(), row[i].strip()));
        }
      }
    }
    return cells;
  }

  private static List<String> commits(String text) {
    return COMMIT.matcher(text).results().map(commit -> commit.group(1)).distinct().toList();
  }

  private static String benchmarks() throws IOException {
    return Files.readString(PROJECT.resolve("docs/evidence/benchmarks.md"));
  }

  private static String readmeSection(String title) throws IOException {
    String readme = Files.readString(PROJECT.resolve("README.md"));
    int start = readme.indexOf("## " + title);
    return readme.substring(start, readme.indexOf("\n## ", start));
  }
}
