package io.raftlog.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.benchmarks.contender.Contender.Description;
import io.raftlog.benchmarks.failover.FailoverRun;
import io.raftlog.benchmarks.limits.Limit;
import io.raftlog.benchmarks.load.Client;
import io.raftlog.benchmarks.load.Measurement;
import io.raftlog.benchmarks.scenario.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTest {
  @TempDir private Path folder;

  @Test
  void shouldRoundTripResultsThroughJsonLines() throws IOException {
    Path file = folder.resolve("results.jsonl");
    Results results = results();

    Results.append(
        file, List.of(Results.line(new Limit(Limit.Name.FDATASYNC, 1, 512, 1, 5, 6, 7))));
    for (Measurement measurement : results.measurements()) {
      Results.append(file, List.of(Results.line(measurement)));
    }
    Results.append(file, List.of(Results.line(results.failovers().get(0))));
    Results.append(file, List.of(Results.line(results.observations().get(0))));
    Results.append(file, List.of(Results.line(results.failures().get(0))));

    Results read = Results.read(file);
    assertThat(read.limits()).isEqualTo(results.limits());
    assertThat(read.measurements()).isEqualTo(results.measurements());
    assertThat(read.failovers()).isEqualTo(results.failovers());
    assertThat(read.observations()).isEqualTo(results.observations());
    assertThat(read.failures()).isEqualTo(results.failures());
  }

  @Test
  void shouldReportMediansRatiosAndFailures() throws IOException {
    new Report(results()).write(folder);

    assertThat(Files.readString(folder.resolve("workloads.md")))
        .contains("No peer is ahead in any cell.")
        .contains("|  | raftlog | peer (no sync) |")
        .contains("| random 1 KiB × 1,024, appends/s | 200 | 100 (0.50) |")
        .contains("| `peer` | peer 9 | sync: off |")
        .contains("Failed appends: 6 of peer.", "had changed: none.")
        .contains("| append | ratis | 2 | 1024 B, 64 in flight | exit code 1 |")
        .contains("](workloads-throughput.png)");
    assertThat(folder.resolve("workloads-throughput.png")).isNotEmptyFile();
  }

  @Test
  void shouldDescribeOnlyTheWorkloadsThatRan() throws IOException {
    new Report(results()).write(folder);

    assertThat(Files.readString(folder.resolve("workloads.md")))
        .contains("## Leader's process killed", "One reader fetches", "| fdatasync | 512 B | 1 |")
        .doesNotContain("JMH");
  }

  @Test
  void shouldCountLostAndIncorrectRecordsAcrossWorkloads() {
    FailoverRun losing =
        new FailoverRun("raftlog", 1, false, Map.of(), List.of(3.0), 0, 9, 1, 2, 4);
    Observation misread = new Observation("read", 1, "100 B", Map.of("wrong", 8.0));

    Results unsound =
        new Results(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(losing),
            List.of(misread),
            List.of());

    assertThat(unsound.unsound()).isEqualTo(15);
    assertThat(results().unsound()).isZero();
  }

  @Test
  void shouldNameEachCellInWhichAPeerIsAhead() throws IOException {
    String page =
        pageOf(
            measurement("raftlog", 1, 100),
            measurement("raftlog", 2, 300),
            measurement("quick", 1, 200),
            measurement("quick", 2, 216),
            measurement("slow", 1, 50),
            measurement("raftlog", 1, 1, 1_000),
            measurement("quick", 1, 1, 500),
            measurement("slow", 1, 1, 2_000));

    assertThat(page.lines().filter(line -> line.startsWith("- **")))
        .containsExactly(
            "- **random 1 KiB × 1,024**, appends/s: quick (no sync) 1.04 × as fast, ahead in 1 of 2 rounds",
            "- **random 1 KiB, one at a time**, p50 ms: slow (no sync) 2.00 × as fast",
            "- **random 1 KiB, one at a time**, p99 ms: slow (no sync) 2.00 × as fast");
    assertThat(page).contains("p50 ms | 1.0 | 2.0 (0.50) | **0.50 (2.0)** |");
  }

  /**
   * Writes a report with only append measurements, and returns its page. Asserts that no other page
   * is written.
   */
  private String pageOf(Measurement... runs) throws IOException {
    Results results =
        new Results(
            List.of(), List.of(), List.of(), List.of(runs), List.of(), List.of(), List.of());
    Path page = folder.resolve("workloads.md");
    assertThat(new Report(results).write(folder)).containsExactly(page);
    return Files.readString(page);
  }

  private static Results results() {
    return new Results(
        List.of(),
        List.of(),
        List.of(new Limit(Limit.Name.FDATASYNC, 1, 512, 1, 5, 6, 7)),
        List.of(
            measurement("raftlog", 1, 300),
            measurement("peer", 1, 100),
            measurement("raftlog", 2, 200),
            measurement("peer", 2, 100),
            measurement("raftlog", 3, 200),
            measurement("peer", 3, 50)),
        List.of(
            new FailoverRun("raftlog", 1, false, Map.of("a", "b"), List.of(3.0), 0, 9, 0, 0, 0)),
        List.of(new Observation("read", 1, "100 B, read, first", Map.of("records/s", 5.0))),
        List.of(
            new Results.Failure(
                "append", "ratis", 2, "1024 B, 64 in flight", "exit code 1\nand more")));
  }

  private static Measurement measurement(String contender, int round, double perSecond) {
    return measurement(contender, round, 1024, perSecond);
  }

  private static Measurement measurement(
      String contender, int round, int inFlight, double perSecond) {
    Description description =
        new Description(contender, "9", contender.equals("raftlog"), false, Map.of("sync", "off"));
    return new Measurement(
        contender,
        round,
        1024,
        inFlight,
        Client.NATURAL,
        description,
        10,
        1_000,
        perSecond,
        1,
        1e6 / perSecond,
        2e6 / perSecond,
        4,
        5,
        6,
        7,
        8,
        3.5,
        null,
        2_000,
        contender.equals("raftlog") ? 0 : round,
        0,
        0,
        0);
  }
}
