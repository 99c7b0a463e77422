package io.raftlog.benchmarks.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class LimitsTest {
  @TempDir private Path directory;

  @Test
  void shouldMeasureEachLimit() throws Exception {
    Stopwatch brief = new Stopwatch(Duration.ofMillis(1), Duration.ofMillis(5));

    List<Limit> limits = new Limits(directory, 1, brief).measure();

    assertThat(limits).extracting(Limit::name).contains(Limit.Name.values());
    assertThat(limits)
        .allSatisfy(limit -> assertThat(limit.p50Micros()).isPositive())
        .allSatisfy(limit -> assertThat(limit.perSecond()).isPositive());
  }
}
