package io.raftlog.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.benchmarks.comparison.Period;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComparisonSectionTest {
  private static final double WARM = 0.05;
  private static final double COLD = 0.1;

  @TempDir private Path folder;

  @Test
  void shouldShowTheLastThreePeriodsAndMarkTheBestContender() throws IOException {
    String page =
        pageOf(
            series(Row.LIVE, "kafka", WARM, 1, 400, 500, 600),
            series(Row.LIVE, "raftlog", WARM, 1, 300, 100, 200));

    assertThat(page)
        .contains("|  | raftlog | default Kafka, without fsync |")
        .contains("eight consumers, records/s | 200 (100–300) | **500** (400–600) |");
  }

  @Test
  void shouldMarkNoContenderIfThePrintedRangesOverlap() throws IOException {
    String page =
        pageOf(
            series(Row.LIVE, "kafka", WARM, 301, 500, 600),
            series(Row.LIVE, "raftlog", WARM, 299, 100, 200));

    assertThat(page).contains("records/s | 200 (100–300) | 500 (300–600) |");
  }

  @Test
  void shouldRefuseColdAndFailedSeriesExceptInTheRowOfTheFirstMinute() throws IOException {
    String page =
        pageOf(
            series(Row.BULK_TEXT, "raftlog", COLD, 10, 20, 30, 30, 40, 50, 77),
            series(Row.BULK_TEXT, "dledger", WARM, 88, 88, 88, 88, 88, 88).failed("9 appends"));

    assertThat(page)
        .contains("| appends of text in bulk, records/s | refused | refused |")
        .contains("not warm:* appends of text in bulk, records/s | 30 (10–50) | refused |")
        .contains("- raftlog, appends of text in bulk: not warm: the JIT compilers used 10%")
        .contains("- dledger, appends of text in bulk: failed: 9 appends")
        .doesNotContain("77", "88");
  }

  @Test
  void shouldReplaceASeriesThatWasMeasuredAgain() throws IOException {
    String page =
        pageOf(
            series(Row.LIVE, "raftlog", COLD, 1, 1, 1), series(Row.LIVE, "raftlog", WARM, 2, 2, 2));

    assertThat(page).contains("records/s | 2.0 |").doesNotContain("| refused", "were refused");
  }

  @Test
  void shouldSayHowEachBacklogWasWritten() throws IOException {
    String page =
        pageOf(
            series(Row.ORDINARY_8, "raftlog", WARM, 1, 1, 1),
            series(Row.ORDINARY_8, "kafka", WARM, 2, 2, 2),
            series(Row.BACKLOG_8, "raftlog", WARM, 3, 3, 3),
            series(Row.BACKLOG_8, "kafka", WARM, 4, 4, 4));

    assertThat(page)
        .containsSubsequence(
            "## Through clients",
            "a backlog written at full speed, records/s | 3.0 | **4.0** |",
            "a backlog written at 5,000 records/s, records/s | 1.0 | **2.0** |",
            "(method.md#through-clients)",
            "(benchmarks-through-clients.png)")
        .doesNotContain("## Latency under load");
  }

  @Test
  void shouldShowCostsInTheirOwnSection() throws IOException {
    Period period = new Period(10, 10, 0, Map.of(Row.CPU, 4.0, Row.ALLOCATED, 9.0, Row.SYNCS, 1.0));
    String page =
        pageOf(
            series(Row.EMBEDDED_BACKLOG, "raftlog", WARM, 2, 2, 2),
            new Series(Row.GROUPS, "raftlog", null, List.of(period, period, period), null),
            new Series(Row.IDLE_LOGS, "raftlog", null, List.of(period, period, period), null));

    assertThat(page)
        .containsSubsequence(
            "## Embedded",
            "| a group on the members drains a backlog, records/s | 2.0 |",
            "## What groups and idle logs cost",
            "| one append to a log with 50 groups, syncs on a member | 1.0 |",
            "| *not warm:* one second of 300 idle logs without groups, CPU ms | 4.0 |")
        .containsOnlyOnce("50 groups, CPU ms");
  }

  @Test
  void shouldMarkFewerStoppedKeysAndAHigherRelativeThroughputAsBest() throws IOException {
    assertThat(pageOf(keysDown("raftlog", 40, 0.9), keysDown("kafka", 10, 0.5)))
        .containsSubsequence(
            "## Keys that are down",
            "% of the healthy keys that stop | 40 | **10** |",
            "relative to no key down | **0.90** | 0.50 |")
        .doesNotContain("## A handler that waits", "## Through clients");
  }

  private static Series keysDown(String contender, double stopped, double relativeRate) {
    Period period =
        new Period(10, 10, 0, Map.of(Row.STOPPED, stopped, Row.RELATIVE_RATE, relativeRate));
    return new Series(Row.KEYS_DOWN, contender, null, Collections.nCopies(3, period), null);
  }

  @Test
  void shouldShowLatencyUnderLoadAndRefuseARowThatMissedItsRate() throws IOException {
    String page =
        pageOf(
            paced(Row.PACED_5000, "raftlog", 4_950),
            paced(Row.PACED_5000, "kafka", 4_850),
            paced(Row.PACED_15000, "kafka", 16_000));

    assertThat(page)
        .containsSubsequence(
            "## Latency under load",
            "|  | raftlog | Kafka without fsync |",
            "| to eight consumers at 5,000 records/s, median ms | 50 | refused |",
            "| to eight consumers at 5,000 records/s, p99 ms | 99 | refused |",
            "| to eight consumers at 5,000 records/s, cores used | 1.0 | refused |",
            "(benchmarks-percentiles.png)",
            "at 5,000 records/s: missed its rate: the group handled 4,850 records/s",
            "at 15,000 records/s: missed its rate: the group handled 16,000 records/s")
        .doesNotContain("## Through clients");
    assertThat(folder.resolve("benchmarks-percentiles.png")).isNotEmptyFile();
  }

  @Test
  void shouldRefuseARowThatKeepsItsRateButStaysBehind() throws IOException {
    Period behind = new Period(10, 10, 0, Map.of(Row.RATE, 5_000.0, Row.P50, 2_400.0));

    assertThat(
            pageOf(
                new Series(Row.PACED_5000, "raftlog", null, Collections.nCopies(3, behind), null)))
        .contains("missed its rate: the group handled 5,000 records/s, 2,400 ms behind");
  }

  @Test
  void shouldDrawNoPercentilesIfEveryRowUnderLoadWasRefused() throws IOException {
    assertThat(pageOf(paced(Row.PACED_5000, "kafka", 1))).doesNotContain(".png");
  }

  /** Returns a warm series in which each percentile's latency is its own number. */
  private static Series paced(Row row, String contender, double rate) {
    Map<String, Double> figures = new HashMap<>(Map.of(Row.RATE, rate, Row.CORES, 1.0));
    Row.PERCENTILES.forEach(percentile -> figures.put(Row.latencyAt(percentile), percentile));
    return new Series(
        row, contender, null, Collections.nCopies(3, new Period(10, 10, 0, figures)), null);
  }

  /** Writes the page through a results file. */
  private String pageOf(Series... all) throws IOException {
    Path file = folder.resolve("benchmarks.jsonl");
    Machine machine = new Machine("CPU", 2, 8, "Linux", "ext4", "JDK");
    Results.append(
        file, List.of(Results.line(new Run("", 3, "today", "abc123", true, 0.5, 2, machine))));
    Results.append(file, List.of(all).stream().map(Results::line).toList());
    Path page = folder.resolve("benchmarks.md");
    Report report = new Report(Results.read(file));
    assertThat(report.write(folder)).containsExactly(page);
    assertThat(page).content().contains("| abc123, **with uncommitted changes**", "2% busy");
    return Files.readString(page);
  }

  private static Series series(Row row, String contender, double compilerShare, double... rates) {
    List<Period> periods =
        DoubleStream.of(rates)
            .mapToObj(rate -> new Period(10, 10, 10 * compilerShare, Map.of(Row.RATE, rate)))
            .toList();
    return new Series(row, contender, null, periods, null);
  }
}
