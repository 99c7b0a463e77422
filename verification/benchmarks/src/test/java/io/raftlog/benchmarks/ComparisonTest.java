package io.raftlog.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Figure;
import io.raftlog.benchmarks.comparison.Section;
import io.raftlog.benchmarks.comparison.Series;
import io.raftlog.benchmarks.report.Results;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("full")
class ComparisonTest {
  @TempDir private Path directory;

  @Test
  void shouldMeasureASectionInAContendersOwnJvm() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/schedstat")), "the kernel has no schedstat");
    List<String> arguments =
        List.of("--sections", "requests", "--scale", "1", "--rounds", "1", "--warmup", "0");
    Path results = directory.resolve("results.jsonl");

    new Comparison(
            Options.parse(arguments, directory, directory),
            new ChildJvm(directory),
            directory,
            progress -> {})
        .run(lines -> Results.append(results, lines));

    List<Series> saved = Results.read(results).series();
    assertThat(saved).map(Series::row).isEqualTo(Section.REQUESTS.rows());
    assertThat(saved).map(Series::failure).containsOnlyNulls();
    assertThat(saved)
        .allMatch(series -> series.ratio(Entrant.PLAIN_APPEND, Figure.RATE).median() > 0);
  }
}
