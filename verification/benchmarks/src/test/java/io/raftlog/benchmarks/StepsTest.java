package io.raftlog.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.contender.Route;
import io.raftlog.benchmarks.load.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class StepsTest {
  private final Options options = Options.parse(List.of(), Path.of("."), Path.of("."));

  @Test
  void shouldStartEveryContenderWithTheSameSteps() throws IOException {
    List<String> ours = describe(ContenderKind.RAFTLOG);

    assertThat(ours).startsWith("1024 x 1024 LEADER PT6S PT0S", "1024 x 1 LEADER PT6S PT10S");
    for (ContenderKind peer : options.contenders()) {
      List<String> theirs = describe(peer);
      assertThat(theirs).hasSizeGreaterThan(3).isEqualTo(ours.subList(0, theirs.size()));
    }
  }

  @Test
  void shouldSwapARouteAndItsBaselineInEveryOtherRound() throws IOException {
    assertThat(Steps.ofPeers(options, ContenderKind.RAFTLOG, 1))
        .map(Step::route)
        .endsWith(Route.LEADER, Route.ALL_NODES);
    assertThat(Steps.ofPeers(options, ContenderKind.RAFTLOG, 2))
        .map(Step::route)
        .endsWith(Route.ALL_NODES, Route.LEADER);
  }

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

  private List<String> describe(ContenderKind kind) throws IOException {
    return Steps.ofPeers(options, kind, 1).stream()
        .map(
            s ->
                "%d x %d %s %s %s"
                    .formatted(
                        s.payloads().payloadBytes(),
                        s.inFlight(),
                        s.route(),
                        s.warmUp(),
                        s.duration()))
        .toList();
  }
}
