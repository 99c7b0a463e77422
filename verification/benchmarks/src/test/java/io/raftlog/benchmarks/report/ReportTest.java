package io.raftlog.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.benchmarks.failover.FailoverRun;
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

    Results.append(file, List.of(Results.line(results.failovers().get(0))));
    Results.append(file, List.of(Results.line(results.observations().get(0))));
    Results.append(file, List.of(Results.line(results.failures().get(0))));

    Results read = Results.read(file);
    assertThat(read.failovers()).isEqualTo(results.failovers());
    assertThat(read.observations()).isEqualTo(results.observations());
    assertThat(read.failures()).isEqualTo(results.failures());
  }

  @Test
  void shouldReportFailures() throws IOException {
    Path page = folder.resolve("workloads.md");

    assertThat(new Report(results()).write(folder)).containsExactly(page);

    assertThat(Files.readString(page)).contains("| failover | jgroups | 2 | tuned | exit code 1 |");
  }

  @Test
  void shouldShowOnlyTheWorkloadsThatRan() throws IOException {
    new Report(results()).write(folder);

    assertThat(Files.readString(folder.resolve("workloads.md")))
        .contains("## Leader's process killed", "### Conditional appends")
        .doesNotContain("## One replica as a process");
  }

  @Test
  void shouldCountLostAndIncorrectRecordsOfFailovers() {
    FailoverRun losing =
        new FailoverRun("raftlog", 1, false, Map.of(), List.of(3.0), 0, 9, 1, 2, 4);

    Results unsound =
        new Results(List.of(), List.of(), List.of(), List.of(losing), List.of(), List.of());

    assertThat(unsound.unsound()).isEqualTo(7);
    assertThat(results().unsound()).isZero();
  }

  private static Results results() {
    return new Results(
        List.of(),
        List.of(),
        List.of(),
        List.of(
            new FailoverRun("raftlog", 1, false, Map.of("a", "b"), List.of(3.0), 0, 9, 0, 0, 0)),
        List.of(new Observation("events", 1, "plain appends", Map.of("records/s", 5.0))),
        List.of(new Results.Failure("failover", "jgroups", 2, "tuned", "exit code 1\nand more")));
  }
}
