package io.raftlog.benchmarks.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.benchmarks.comparison.Budget;
import io.raftlog.benchmarks.comparison.Meter;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Series;
import io.raftlog.benchmarks.comparison.Session;
import io.raftlog.benchmarks.comparison.Setup;
import io.raftlog.benchmarks.contender.ContenderKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("full")
class CostRowsTest {
  @TempDir private Path directory;

  @Test
  void shouldMeasureEveryFigureOfEveryCostRow() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/schedstat")), "the kernel has no schedstat");
    List<Row> rows = Stream.of(Row.values()).filter(Row::isCost).toList();
    List<Series> saved = new ArrayList<>();
    Meter meter =
        new Meter(
            new Session(Setup.EMBEDDED, List.of(ContenderKind.RAFTLOG), rows),
            new Budget(Duration.ZERO, 1, System::nanoTime),
            Duration.ofMillis(30),
            Duration.ZERO,
            () -> 0,
            saved::add);

    CostRows.measure(2, 2, directory, meter);

    assertThat(saved).map(Series::row).containsExactlyElementsOf(rows);
    for (Series series : saved) {
      assertThat(series.failure()).isNull();
      assertThat(series.periods())
          .hasSize(3)
          .allMatch(period -> period.figures().keySet().containsAll(series.row().figures()));
    }
    assertThat(saved.get(0).periods())
        .allMatch(period -> period.figures().get(Row.SYNCS) > 0)
        .allMatch(period -> period.figures().get(Row.ALLOCATED) > 0);
  }
}
