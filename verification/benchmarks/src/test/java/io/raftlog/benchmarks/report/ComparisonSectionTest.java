package io.raftlog.benchmarks.report;

import static io.raftlog.benchmarks.comparison.Samples.latency;
import static io.raftlog.benchmarks.comparison.Samples.rate;
import static io.raftlog.benchmarks.comparison.Samples.series;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Section;
import io.raftlog.benchmarks.comparison.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComparisonSectionTest {
  private static final Series FASTER = series(Row.LIVE, rate(2e4), rate(4e4), rate(1e4));
  private static final Series SLOWER = series(Row.BACKLOG_8, rate(1e4), rate(2e4), rate(5e4));

  @TempDir private Path folder;

  @Test
  void shouldShowBothMediansTheRatioItsIntervalAndTheRoundsWon() {
    assertThat(ComparisonSection.lines(Section.CLIENTS, List.of(FASTER, SLOWER)))
        .filteredOn(line -> line.contains("| Kafka"))
        .containsExactly(
            "| From a producer to eight consumers, records/s | Kafka without fsync | 30,000 | 10,000 | 3.00 (2.00–4.00) | 6 of 6 | faster |",
            "| From a producer to eight consumers, CPU µs per record | Kafka without fsync | 38 | 100 | 0.38 (0.25–0.50) | 6 of 6 | less CPU |");
  }

  @Test
  void shouldShowTheFiguresEvenIfTheDifferenceIsNotClear() {
    assertThat(text(series(Row.LIVE, rate(90), rate(150), rate(100))))
        .contains("| 120 | 100 | 1.20 (0.90–1.50) | 3 of 6 | no clear difference |");
  }

  @Test
  void shouldCallAHigherLatencySlower() {
    assertThat(text(series(Row.LIVE_PACED, latency(2, 1), latency(2, 1), latency(1, 1))))
        .contains("| 2.0 | 1.0 | 2.00 (2.00–2.00) | 0 of 6 | slower |");
  }

  @Test
  void shouldGiveTheReasonInPlaceOfALineWithoutFigures() {
    assertThat(text(series(Row.LIVE_PACED, latency(2, 0.1), latency(2, 0.1), latency(1, 1))))
        .doesNotContain("median ms", "p99 ms")
        .containsOnlyOnce("because raftlog left only 10% of the cores idle")
        .contains("at 500 records/s, CPU µs per record |");
  }

  @Test
  void shouldListAFailedRowWithoutATable() {
    assertThat(text(new Series(Row.LIVE, 0, List.of(), "no disk")))
        .containsOnlyOnce("consumers” failed: no disk")
        .doesNotContain("|");
  }

  @Test
  void shouldCopyWinsAndLossesToTheReadmeWithTheEmbeddedRivalFirst() throws IOException {
    Path file = folder.resolve("results.jsonl");
    Series replaced = series(Row.LIVE, rate(1), rate(1), rate(1));
    Series bulk = series(Row.BULK, rate(1), rate(1), rate(1));
    Series delay = series(Row.PIPELINE_PACED, latency(1, 1), latency(1, 1), latency(9, 1));
    for (Series series : List.of(replaced, FASTER, SLOWER, bulk, delay)) {
      Results.append(file, List.of(Results.line(series)));
    }
    Path readme =
        Files.writeString(folder.resolve("README.md"), "a\n## How fast\n\nold\n\n[Benchmarks](b)");

    new Summary(Results.read(file)).copyTo(readme);

    assertThat(Files.readString(readme))
        .startsWith("a\n## How fast\n\n")
        .contains("---: |\n| Appends in bulk, records/s | jgroups-raft")
        .containsSubsequence("| 6 of 6 | faster |", "| 0 of 6 | slower |")
        .containsOnlyOnce("From a producer")
        .doesNotContain("old", "pipeline", "\n- ")
        .endsWith("\n\n[Benchmarks](b)");
  }

  private static String text(Series series) {
    return String.join("\n", ComparisonSection.lines(series.row().section(), List.of(series)));
  }
}
