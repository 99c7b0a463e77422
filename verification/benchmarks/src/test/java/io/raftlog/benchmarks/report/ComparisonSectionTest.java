package io.raftlog.benchmarks.report;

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
  private static final Series AGREES = series(Row.LIVE, rate(2e4), rate(2e4), rate(1e4));
  private static final Series DIFFERS = series(Row.BACKLOG_8, rate(1e4), rate(2e4), rate(5e4));

  @TempDir private Path folder;

  @Test
  void shouldShowBothFiguresTheirRatioAndTheCpuTime() {
    assertThat(ComparisonSection.lines(Section.CLIENTS, List.of(AGREES, DIFFERS)))
        .filteredOn(line -> line.contains("| Kafka |"))
        .containsExactly(
            "| From a producer to eight consumers, records/s | Kafka | 20,000 | 10,000 | 2.0 | 50 | 100 | 0.50 |");
  }

  @Test
  void shouldGiveTheReasonInPlaceOfARatioThatIsNotResolved() {
    assertThat(String.join("\n", ComparisonSection.lines(Section.BACKLOGS, List.of(DIFFERS))))
        .contains("| 15,000 | 50,000 | not resolved |", "the two runs differ by 100%.");
  }

  @Test
  void shouldListAFailedRowWithoutFigures() {
    Series failed = new Series(Row.LIVE, List.of(), "no disk");

    assertThat(ComparisonSection.lines(Section.CLIENTS, List.of(failed)))
        .contains("- From a producer to eight consumers: no disk")
        .noneMatch(line -> line.contains("| Kafka |"));
  }

  @Test
  void shouldCopyTheResolvedRatiosAndKafkasLeadsToTheReadme() throws IOException {
    Path file = folder.resolve("results.jsonl");
    Series replaced = series(Row.LIVE, rate(1), rate(1), rate(1));
    Results.append(
        file, List.of(Results.line(replaced), Results.line(AGREES), Results.line(DIFFERS)));
    Path readme =
        Files.writeString(folder.resolve("README.md"), "a\n## How fast\n\nold\n\n[Benchmarks](b)");

    new Summary(Results.read(file)).copyTo(readme);

    assertThat(Files.readString(readme))
        .startsWith("a\n## How fast\n\n|")
        .contains("| From a producer to eight consumers, records/s | 20,000 | 10,000 | 2.0 |")
        .doesNotContain("old", "| Eight consumers")
        .endsWith("10%:\n\n- Eight consumers drain a backlog\n\n[Benchmarks](b)");
  }
}
