package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Appends wait for one another to become one entry, for a heartbeat interval at most. Heartbeats
 * are so rare here that such a wait shows.
 */
@Tag("slow")
class AppendBatchingTest {
  private static final Duration HEARTBEAT = Duration.ofSeconds(5);
  private static final Duration AT_ONCE = HEARTBEAT.minusMillis(500);

  private static TestCluster cluster;
  private String leader;

  @BeforeAll
  static void start() {
    LogOptions options =
        LogOptions.builder()
            .electionTimeout(HEARTBEAT.multipliedBy(2).plusMillis(1))
            .heartbeatInterval(HEARTBEAT)
            .compression(Compression.OFF) // the tests tell batches by their size on the disk
            .build();
    cluster = TestCluster.of(3, options);
    cluster.startAll();
    // A split vote costs up to two election timeouts; this outlasts three in a row.
    await()
        .atMost(options.electionTimeout().multipliedBy(7))
        .until(() -> cluster.log("n1").status().leader().isPresent());
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  @BeforeEach
  void findLeader(TestInfo test) {
    leader = cluster.awaitLeader();
    get(cluster.log(leader).append(test.getDisplayName(), 0, bytes("x")));
  }

  @AfterEach
  void resume() {
    cluster.members().forEach(id -> cluster.stored(id).resume());
  }

  /**
   * Regression: a leader on which followers appended all the time let its own callers wait for 100
   * ms, since there was always something on its way to its disk.
   */
  @Test
  void shouldNotWaitOnALeaderForWhatOthersAppend() {
    // given: something of another node is on its way to the leader's disk, and stays there
    cluster.stored(leader).hang();
    get(cluster.log(cluster.other(leader)).append("other", 0, bytes("x")));
    // when
    CompletableFuture<AppendResult> own = cluster.log(leader).append("one", 0, bytes("x"));
    // then
    assertThat(own).succeedsWithin(AT_ONCE);
  }

  @Test
  void shouldSendALargeBatchWhileThePreviousOneIsInFlight() {
    // given: an entry waits for all disks
    cluster.members().forEach(id -> cluster.stored(id).hang());
    ChaosLog follower = cluster.stored(cluster.other(leader));
    CompletableFuture<AppendResult> first = cluster.log(leader).append("two", 0, new byte[1024]);
    await().atMost(SOON).until(() -> follower.unsyncedBytes() > 1024);

    // when
    CompletableFuture<AppendResult> large = cluster.log(leader).append("two", 1, new byte[1 << 17]);

    // then
    await().atMost(AT_ONCE).until(() -> follower.unsyncedBytes() > 1 << 17);
    resume();
    assertThat(get(large).offset()).isEqualTo(get(first).offset() + 1);
  }

  /** Then a majority has the one before, and nothing is gained by waiting for this disk too. */
  @Test
  void shouldNotWaitOnALeaderWhoseDiskIsTheSlowestOne() {
    cluster.stored(leader).hang();

    for (int i = 0; i < 3; i++) {
      assertThat(cluster.log(leader).append("three", i, bytes("x"))).succeedsWithin(AT_ONCE);
    }
  }
}
