package io.raftlog.trials.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.trials.CapturedConsole;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("full")
class JobsIT {
  @Test
  void shouldCompleteEachJobOnceWhenTheLeaderAndThenAllNodesAreKilled() {
    CapturedConsole captured = new CapturedConsole();

    boolean verified = new JobsTrial(captured.console(), 3).killRounds(2);

    assertThat(verified).as(captured.text()).isTrue();
    assertThat(captured.text()).contains("kill -9 of the follower", "400 jobs: none lost");
  }
}
