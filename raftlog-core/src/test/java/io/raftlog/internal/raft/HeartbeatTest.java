package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

final class HeartbeatTest {
  private static final long INTERVAL_NANOS =
      TimeUnit.MILLISECONDS.toNanos(CoreCluster.HEARTBEAT_MILLIS);

  /** Runs until a message is sent, and returns the time of sending. */
  private static long nextMessage(CoreCluster cluster) {
    int sent = cluster.network().sent();
    assertThat(
            cluster.runUntil(
                () -> cluster.network().sent() > sent, CoreCluster.HEARTBEAT_MILLIS + 1))
        .as("a heartbeat within its interval")
        .isTrue();
    return cluster.nanos();
  }

  @Test
  @DisplayName("a heartbeat is due at a fixed moment, whenever something else was sent")
  void shouldKeepTheHeartbeatIntervalWhenEntriesAreSentBetweenHeartbeats() {
    CoreCluster cluster = CoreCluster.of(3).start();
    Server leader = cluster.awaitLeader();
    cluster.settle();
    long beat = nextMessage(cluster);
    for (int between = 7; between < CoreCluster.HEARTBEAT_MILLIS - 30; between += 9) {
      cluster.run(between);
      cluster.appendAndCommit(leader, 1);
      cluster.run(10);

      long next = nextMessage(cluster);

      assertThat((next - beat) % INTERVAL_NANOS).as("%s ms between", between).isZero();
      beat = next;
      cluster.run(10);
    }
  }

  /**
   * Returns the leader of three nodes in term 2, after it has announced the commit of its no-op.
   */
  private static LoneCore idleLeader() {
    LoneCore lone = LoneCore.leader(3, 2, "1");
    long last = lone.only(AppendRequest.class).requestId();
    lone.receive("n2", LoneCore.acknowledgement(2, last, 2));
    lone.receive("n3", LoneCore.acknowledgement(2, last, 2));
    lone.advance(CoreCluster.HEARTBEAT_MILLIS);
    assertThat(lone.sent(AppendRequest.class)).hasSize(2).noneMatch(AppendRequest::isDeferrable);
    return lone;
  }

  @Test
  @DisplayName("no loop is woken for the heartbeats of an idle log")
  void shouldLetFollowersDeferHeartbeatsThatSayNothingNew() {
    LoneCore lone = idleLeader();

    lone.advance(CoreCluster.HEARTBEAT_MILLIS);

    assertThat(lone.sent(AppendRequest.class)).hasSize(2).allMatch(AppendRequest::isDeferrable);
  }

  @Test
  @DisplayName("a read waits for the answers, also when the round's own requests were lost")
  void shouldNotLetFollowersDeferHeartbeatsWhileAReadIsPending() {
    LoneCore lone = idleLeader();

    lone.server().read();
    assertThat(lone.sent(AppendRequest.class)).hasSize(2).noneMatch(AppendRequest::isDeferrable);
    lone.advance(CoreCluster.HEARTBEAT_MILLIS);

    assertThat(lone.sent(AppendRequest.class)).hasSize(2).noneMatch(AppendRequest::isDeferrable);
  }

  @Test
  @DisplayName("an answer can be deferred if the heartbeat could, and everything is durable")
  void shouldDeferAResponseOnlyIfTheRequestIsDeferrableAndNoCallerWaits() {
    LoneCore lone = LoneCore.voter(3, 2, "1 2");

    lone.receive("n2", new AppendRequest(2, 1, 2, 2, 2, true, 0, false, List.of()));
    assertThat(lone.only(AppendResponse.class).isDeferrable()).isTrue();
    lone.receive("n2", new AppendRequest(2, 2, 2, 2, 2, false, 0, false, List.of()));
    assertThat(lone.only(AppendResponse.class).isDeferrable()).isFalse();
    lone.core().wantCommit(true);
    lone.receive("n2", new AppendRequest(2, 3, 2, 2, 2, true, 0, false, List.of()));
    assertThat(lone.only(AppendResponse.class).isDeferrable()).isFalse();
  }

  @Test
  @DisplayName("§6.2 of the thesis: without a quorum a leader steps down after an election timeout")
  void shouldStepDownAfterAnElectionTimeoutWhenNobodyAnswers() {
    CoreCluster cluster = CoreCluster.of(3).start();
    Server leader = cluster.awaitLeader();
    cluster.settle();
    long heard = nextMessage(cluster);
    cluster.run(37);
    cluster.running().stream().filter(s -> s != leader).forEach(s -> s.crash(0));

    boolean steppedDown =
        cluster.runUntil(() -> !leader.leads(), CoreCluster.ELECTION_TIMEOUT_MILLIS);

    assertThat(steppedDown).isTrue();
    long silent = TimeUnit.NANOSECONDS.toMillis(cluster.nanos() - heard);
    assertThat(silent)
        .isBetween(CoreCluster.ELECTION_TIMEOUT_MILLIS, CoreCluster.ELECTION_TIMEOUT_MILLIS + 10L);
  }
}
