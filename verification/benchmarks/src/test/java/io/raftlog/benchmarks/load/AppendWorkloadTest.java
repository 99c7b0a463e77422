package io.raftlog.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.benchmarks.contender.ContenderKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class AppendWorkloadTest {
  @TempDir private Path directory;

  @Test
  void shouldMeasureRaftlogAndFindNothingLost() throws Exception {
    AppendWorkload workload =
        new AppendWorkload(
            ContenderKind.RAFTLOG,
            1,
            Flags.DEFAULT,
            100,
            Stream.of(Load.values()).map(load -> new AppendWorkload.Step(load, 16)).toList(),
            Duration.ZERO,
            Duration.ofSeconds(1));

    List<Measurement> all = workload.run(directory);

    assertThat(all).map(m -> m.client().load()).containsExactly(Load.values());
    Measurement measurement = Collections.max(all, Comparator.comparing(Measurement::acknowledged));

    assertThat(measurement.acknowledged()).isPositive();
    assertThat(measurement.appendsPerSecond()).isPositive();
    assertThat(measurement.p50Micros()).isPositive().isLessThanOrEqualTo(measurement.maxMicros());
    assertThat(measurement.cpuMicrosPerAppend()).isPositive();
    assertThat(measurement.allocatedBytesPerAppend()).isGreaterThan(100);
    assertThat(measurement.appendedInAll()).isGreaterThanOrEqualTo(measurement.acknowledged());
    assertThat(measurement.failed()).isZero();
    assertThat(measurement.lost()).isZero();
    assertThat(measurement.duplicates()).isZero();
    assertThat(measurement.foreign()).isZero();
  }
}
