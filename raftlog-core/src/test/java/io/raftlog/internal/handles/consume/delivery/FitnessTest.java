package io.raftlog.internal.handles.consume.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which stalls a successful handler call ends. */
class FitnessTest {
  private final Fitness fitness = new Fitness(FakePorts.call(ConsumeOptions.DEFAULT, Map.of()));

  @Test
  void shouldStayUnfitAfterAStuckCommitEvenIfATimeoutAndASuccessFollow() {
    fitness.stalled("a commit is stuck", false);
    fitness.stalled("the handler exceeded its timeout", true);

    fitness.succeeded();

    assertThat(fitness.isFit()).isFalse();
    assertThat(fitness.problem(false).text()).contains("a commit is stuck");
  }
}
