package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests a follower whose storage was rolled back to an older copy. It must stop when the leader
 * shows that it has lost acknowledged entries.
 */
final class ForgottenEntriesTest {
  /** Creates a heartbeat for a follower that has acknowledged entries up to the given index. */
  private static AppendRequest heartbeat(
      long term, long prevIndex, long prevTerm, long acknowledged) {
    return new AppendRequest(
        term, 1, prevIndex, prevTerm, 0, false, acknowledged, false, List.of());
  }

  private static void assertStops(LoneCore lone, AppendRequest request) {
    assertThatThrownBy(() -> lone.receive("n2", request))
        .isInstanceOf(ForgottenEntriesException.class)
        .hasMessageContaining("up to entry " + request.acknowledgedIndex() + " in term 2")
        .hasMessageContaining("Start this node with an empty storage");
    assertThat(lone.sent()).isEmpty();
  }

  @Test
  void shouldStopWhenAcknowledgedEntriesAreMissing() {
    assertStops(LoneCore.voter(3, 2, "1 2 2"), heartbeat(2, 4, 2, 4));
  }

  @Test
  void shouldStopWhenAcknowledgedEntriesWereReplaced() {
    assertStops(LoneCore.voter(3, 2, "1 1 1 1"), heartbeat(2, 3, 2, 3));
  }

  @Test
  void shouldStopWhenTheTermInWhichItAcknowledgedIsForgotten() {
    assertStops(LoneCore.voter(3, 1, "1 1 1"), heartbeat(2, 3, 1, 3));
  }

  @Test
  void shouldStopWhenEverythingIsForgottenButTheIncarnation() {
    LoneCore lone = LoneCore.unbootstrapped(3);

    assertStops(lone, heartbeat(2, 3, 2, 3));
  }

  @Test
  void shouldContinueWhenAllAcknowledgedEntriesArePresent() {
    LoneCore lone = LoneCore.voter(3, 2, "1 2 2");

    lone.receive("n2", heartbeat(2, 3, 2, 3));
    lone.advance(1);

    assertThat(lone.only(AppendResponse.class).matchIndex()).isEqualTo(3);
  }

  @Test
  void shouldNotStopForAnOldLeaderWhoseEntriesWereReplacedSince() {
    LoneCore lone = LoneCore.voter(3, 3, "1 3");

    assertThatCode(() -> lone.receive("n2", heartbeat(2, 4, 2, 4))).doesNotThrowAnyException();
    assertThat(lone.only(AppendResponse.class).term()).isEqualTo(3);
  }

  @Test
  void shouldNotStopForWhatAnEarlierIncarnationAcknowledged() {
    LoneCore lone = LoneCore.voter(3, 2, "1 2 2");

    assertThatCode(
            () ->
                lone.receive(
                    LoneCore.envelope("n2", CoreCluster.FORMATION, 1, 7, heartbeat(2, 4, 2, 4))))
        .doesNotThrowAnyException();
  }

  @Test
  void shouldTellEachFollowerWhatItHasAcknowledgedInThisTerm() {
    LoneCore lone = LoneCore.leader(3, 2, "1 1");
    assertThat(lone.only(AppendRequest.class).acknowledgedIndex()).isZero();

    lone.receive("n2", LoneCore.acknowledgement(2, 1, 2));
    lone.advance(200);

    List<AppendRequest> toOne = lone.sentTo("n2", AppendRequest.class);
    List<AppendRequest> toOther = lone.sentTo("n3", AppendRequest.class);
    assertThat(toOne).last().extracting(AppendRequest::acknowledgedIndex).isEqualTo(2L);
    assertThat(toOther).allMatch(request -> request.acknowledgedIndex() == 0);
  }

  /**
   * All disks are restored from snapshots of different ages, and the newest must win the election.
   */
  @Test
  void shouldContinueWhenAllNodesWereRestoredFromDifferentMoments() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.preset("n1", 5, "1 1 4");
    cluster.preset("n2", 7, "1 1 4 4 7 7");
    cluster.preset("n3", 4, "1 1");
    cluster.server("n1").start();
    cluster.server("n2").start();
    assertThat(cluster.awaitLeader().id().value()).isEqualTo("n2");

    cluster.server("n3").start();
    cluster.appendAndSettle(3);

    assertThat(cluster.running()).hasSize(3);
    assertThat(cluster.server("n3").terms()).startsWith("1 1 4 4 7 7");
  }
}
