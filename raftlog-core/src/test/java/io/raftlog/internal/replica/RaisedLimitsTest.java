package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.message.TrimRequest;
import io.raftlog.internal.replica.port.FeatureLevels;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a follower's request to raise the limits of the producer table. */
class RaisedLimitsTest {
  private static final LogSettings RAISED = new LogSettings(20, Long.MAX_VALUE);

  private final VirtualNodes cluster = VirtualNodes.elected(3);
  private final Replica follower =
      cluster.loops().stream()
          .filter(loop -> loop != cluster.leader())
          .findFirst()
          .orElseThrow()
          .replica;

  @ParameterizedTest
  @ValueSource(ints = {FeatureLevels.LAST_RELEASE, FeatureLevels.OWN})
  void shouldWaitUntilTheLeaderHasStoredTheLimits(int levelOfMembers) {
    dropRequests(levelOfMembers);
    CompletableFuture<Long> call = follower.trims().raiseSettings(RAISED, cluster.now());
    cluster.run(5 * Configs.ELECTION_NANOS);
    assertThat(call).isNotDone();

    cluster.delivery = Replica::receive;
    cluster.run(Configs.ELECTION_NANOS);

    assertThat(call).isCompleted();
    assertThat(follower.members().committed().settings()).isEqualTo(RAISED);
  }

  private void dropRequests(int levelOfMembers) {
    cluster.delivery =
        (to, envelope, body) -> {
          if (!(envelope.message() instanceof TrimRequest)) {
            to.receive(envelope.with(envelope.message(), levelOfMembers), body);
          }
        };
  }
}
