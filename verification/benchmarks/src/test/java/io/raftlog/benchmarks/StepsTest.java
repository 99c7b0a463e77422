package io.raftlog.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class StepsTest {
  private final Options options = Options.parse(List.of(), Path.of("."), Path.of("."));

  @Test
  void shouldDivideTheWarmUpAmongTheLoadsOfAppend() {
    List<Step> steps = Steps.ofAppend(options, new Payloads(100), Duration.ofSeconds(30));

    assertThat(steps).hasSize(12);
    assertThat(steps.subList(0, 6))
        .allMatch(step -> step.warmUp().toSeconds() == 5 && step.duration().isZero());
    assertThat(steps.subList(6, 12))
        .map(Step::inFlight)
        .containsExactly(1, 64, 1024, 4096, 1024, 64);
  }
}
