package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections where a write takes longer than an election timeout. */
final class SlowDiskElectionTest {
  /**
   * The time limit, as a multiple of the disk latency. An election needs two sequential writes, and
   * a few elections may fail by chance.
   */
  private static final long MILLIS_PER_DISK_MILLI = 30;

  @ParameterizedTest
  @ValueSource(longs = {400, 600, 1_100, 3_000, 10_000})
  void shouldElectALeaderHoweverSlowTheDisksAre(long diskMillis) {
    for (int seed = 1; seed <= 10; seed++) {
      shouldElectALeader(seed, diskMillis, List.of("n1", "n2", "n3"));
    }
  }

  /**
   * Regression: a candidate with a fast disk won the pre-vote for the next term before the slow
   * votes for its current term were durable. That invalidated those votes, in an endless loop.
   */
  @ParameterizedTest
  @ValueSource(longs = {600, 1_100, 3_000, 10_000})
  void shouldElectALeaderWhenOnlyTheDisksOfAMajorityAreSlow(long diskMillis) {
    for (int seed = 1; seed <= 10; seed++) {
      shouldElectALeader(seed, diskMillis, List.of("n2", "n3"));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {600, 1_100, 3_000, 10_000})
  void shouldElectALeaderWhenOneDiskIsSlow(long diskMillis) {
    for (int seed = 1; seed <= 10; seed++) {
      shouldElectALeader(seed, diskMillis, List.of("n2"));
    }
  }

  private static void shouldElectALeader(long seed, long diskMillis, List<String> slow) {
    CoreCluster cluster = CoreCluster.withLogs(seed, "1 1", "1 1", "1 1");
    slow.forEach(id -> cluster.diskMillis(id, diskMillis, diskMillis + diskMillis / 5));
    cluster.start();

    Server leader = cluster.awaitLeader(MILLIS_PER_DISK_MILLI * diskMillis);

    assertThat(leader).as("seed %d", seed).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(longs = {400, 600, 1_100, 3_000, 10_000})
  void shouldBootstrapAClusterHoweverSlowTheDisksAre(long diskMillis) {
    for (int seed = 1; seed <= 10; seed++) {
      CoreCluster cluster = CoreCluster.of(3, seed);
      cluster.diskMillis(diskMillis, diskMillis + diskMillis / 5);
      cluster.start();

      assertThat(cluster.awaitLeader(MILLIS_PER_DISK_MILLI * diskMillis))
          .as("seed %d", seed)
          .isNotNull();
    }
  }

  /** Regression: the only electable node then backed off for twice as long as its disk had hung. */
  @Test
  void shouldElectALeaderSoonAfterADiskHasHung() {
    for (int seed = 1; seed <= 10; seed++) {
      // given: only n1 can win, and its disk hangs while it is a candidate
      CoreCluster cluster = CoreCluster.withLogs(seed, "1 1 1", "1 1", "1 1").start();
      cluster.crash("n3");
      Server longest = cluster.server("n1");
      longest.disk().stall();
      assertThat(cluster.runUntil(() -> longest.core().role() instanceof Candidate, 30_000))
          .isTrue();
      cluster.run(50_000);
      // when: the disk resumes, but the vote requests are lost
      cluster.isolate("n1");
      longest.disk().resume();
      cluster.run(500);
      cluster.network().heal();
      // then
      assertThat(cluster.awaitLeader(5_000)).as("seed %d", seed).isNotNull();
    }
  }
}
