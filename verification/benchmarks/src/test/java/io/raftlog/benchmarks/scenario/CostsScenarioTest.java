package io.raftlog.benchmarks.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("full")
class CostsScenarioTest {
  @TempDir private Path directory;

  @Test
  void shouldMeasureTheCostOfEachKindOfWork() throws Exception {
    Scenario.Setting setting =
        new Scenario.Setting(
            "costs", 1, directory, List.of(), Duration.ZERO, Duration.ofMillis(50));

    List<Observation> observations = new CostsScenario(2, 2).run(setting);

    assertThat(observations)
        .hasSize(4)
        .allSatisfy(one -> assertThat(one.figures()).containsKeys("CPU ms", "kB allocated"));
    assertThat(observations.get(0).figures().get("syncs on a member")).isPositive();
    assertThat(observations.get(0).figures().get("kB allocated")).isPositive();
  }
}
