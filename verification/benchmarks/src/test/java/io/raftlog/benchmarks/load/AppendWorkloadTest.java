package io.raftlog.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.benchmarks.contender.AccessLog;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class AppendWorkloadTest {
  @TempDir private Path directory;

  @Test
  void shouldMeasureRaftlogAndFindNothingLost() throws Exception {
    Payloads random = new Payloads(100);
    List<Step> steps =
        List.of(
            new Step(random, Load.PERMIT, 1, Duration.ZERO, Duration.ZERO),
            step(random, Load.PERMIT),
            step(AccessLog.payloads(null), Load.BULK),
            step(random, Load.THREADS));

    List<Measurement> all =
        new AppendWorkload(ContenderKind.RAFTLOG, 1, Flags.DEFAULT, steps).run(directory);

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

  private static Step step(Payloads payloads, Load load) {
    return new Step(payloads, load, 16, Duration.ZERO, Duration.ofSeconds(1));
  }
}
