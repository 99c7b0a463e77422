package io.raftlog.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.benchmarks.contender.AccessLog;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.contender.Route;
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
            new Step(random, Route.LEADER, Load.PERMIT, 1, Duration.ZERO, Duration.ZERO),
            step(random, Route.ALL_NODES, Load.PERMIT),
            step(AccessLog.payloads(null), Route.LEADER, Load.BULK),
            step(random, Route.LEADER, Load.THREADS));

    List<Measurement> all =
        new AppendWorkload(ContenderKind.RAFTLOG, 1, Flags.DEFAULT, steps, true).run(directory);

    assertThat(all).map(m -> m.client().load()).containsExactly(Load.values());
    assertThat(all).map(Measurement::text).containsExactly(false, true, false);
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

  private static Step step(Payloads payloads, Route route, Load load) {
    return new Step(payloads, route, load, 16, Duration.ZERO, Duration.ofSeconds(1));
  }
}
