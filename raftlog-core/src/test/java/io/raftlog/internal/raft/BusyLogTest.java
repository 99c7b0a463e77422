package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that the leader of a busy log saves messages by batching entries for the slower follower,
 * without delaying commits.
 */
final class BusyLogTest {
  private final CoreCluster cluster = CoreCluster.of(3);
  private Server leader;
  private Server fast;
  private Server slow;

  @BeforeEach
  void makeTheLogBusy() {
    cluster.network().delayMicros(50, 100);
    cluster.diskMillis(1, 1);
    cluster.start().settle();
    leader = cluster.awaitLeader();
    List<Server> followers = cluster.running().stream().filter(server -> !server.leads()).toList();
    fast = followers.get(0);
    slow = followers.get(1);
    cluster.diskMillis(slow.id().value(), 2, 2);
    commit(50, 2);
  }

  private void commit(int entries, long millisEach) {
    for (int i = 0; i < entries; i++) {
      long index = leader.append(100);
      assertThat(cluster.runUntil(() -> leader.commitIndex() >= index, millisEach)).isTrue();
    }
  }

  private int responsesToHundredEntries(Server follower) {
    AtomicInteger responses = new AtomicInteger();
    cluster.network().tap(sent -> responses.addAndGet(sent.from().equals(follower.id()) ? 1 : 0));
    commit(100, 3);
    return responses.get();
  }

  @Test
  void shouldBatchEntriesForTheFollowerThatCommitsDoNotNeed() {
    assertThat(responsesToHundredEntries(slow)).isBetween(1, 10);
  }

  @Test
  void shouldSendHeldEntriesWhenAppendsStop() {
    commit(3, 2);
    cluster.run(9);

    assertThat(slow.log()).hasSameSizeAs(leader.log());
  }

  @Test
  void shouldDelayOnlyOneCommitWhenTheOtherFollowerFails() {
    cluster.isolate(fast.id().value());

    commit(1, 11);
    commit(100, 3);
  }

  @Test
  void shouldSwitchToTheFollowerThatHasBecomeFaster() {
    cluster.diskMillis(fast.id().value(), 5, 5);

    commit(5, 6);
    commit(100, 3);
  }

  @Test
  void shouldSendEachCommittedEntryToAFollowerWithWaitingCalls() {
    slow.tell(core -> core.wantCommit(true));
    commit(10, 2);

    for (int i = 0; i < 20; i++) {
      commit(1, 2);
      cluster.run(1);
      assertThat(slow.commitIndex()).isEqualTo(leader.commitIndex());
    }
  }

  @Test
  void shouldUseBothFollowersWhenTheLeadersDiskIsSlow() {
    cluster.diskMillis(leader.id().value(), 5, 5);

    commit(10, 11);

    commit(100, 3);
  }

  @Test
  void shouldDelayOnlyOneCommitWhenTheLeadersDiskHangs() {
    cluster.diskMillis(leader.id().value(), 60_000, 60_000);

    commit(1, 11);

    commit(100, 3);
  }

  @Test
  void shouldAnnounceCommitsToAFollowerWhoseDiskHangs() {
    slow.tell(core -> core.wantCommit(true));
    commit(10, 2);
    cluster.run(10);
    cluster.diskMillis(slow.id().value(), 60_000, 60_000);

    for (int i = 0; i < 3; i++) {
      commit(1, 2);
      cluster.run(1);
      assertThat(slow.commitIndex()).isEqualTo(leader.commitIndex());
    }
  }

  @Test
  void shouldAskForCommitsWithoutWaitingForAHungDisk() {
    cluster.run(10);
    cluster.diskMillis(slow.id().value(), 60_000, 60_000);
    commit(1, 2);
    cluster.run(300);

    slow.tell(core -> core.wantCommit(true));
    commit(1, 2);
    cluster.run(1);

    assertThat(slow.commitIndex()).isEqualTo(leader.commitIndex());
  }

  @Test
  void shouldAnnounceCommitsWithoutAResponseAndStillConfirmReads() {
    fast.tell(core -> core.wantCommit(true));

    assertThat(responsesToHundredEntries(fast)).isBetween(100, 105);
    leader.read();
    cluster.run(1);

    assertThat(fast.commitIndex()).isEqualTo(leader.commitIndex());
    assertThat(leader.pendingReads()).isZero();
  }
}
