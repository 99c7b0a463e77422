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
 * Tests when appends are held back to be batched into one entry. An append waits for at most one
 * heartbeat interval, so these tests use a long interval that makes any such wait visible.
 */
@Tag("slow")
class AppendBatchingTest {
  private static final Duration HEARTBEAT = Duration.ofSeconds(5);
  private static final Duration BEFORE_HEARTBEAT = HEARTBEAT.minusMillis(500);

  private static TestCluster cluster;
  private String leader;

  @BeforeAll
  static void start() {
    LogOptions options =
        LogOptions.builder()
            .electionTimeout(HEARTBEAT.multipliedBy(2).plusMillis(1))
            .heartbeatInterval(HEARTBEAT)
            .compression(Compression.OFF) // the tests identify batches by their size on disk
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
   * Regression: while followers kept forwarding appends, the leader always had a disk write in
   * flight, and therefore delayed its local appends by 100 ms.
   */
  @Test
  void shouldNotDelayALeadersAppendForForwardedAppends() {
    // given: the leader's disk hangs while it writes an append from another node
    cluster.stored(leader).hang();
    get(cluster.log(cluster.other(leader)).append("other", 0, bytes("x")));
    // when
    CompletableFuture<AppendResult> own = cluster.log(leader).append("one", 0, bytes("x"));
    // then
    assertThat(own).succeedsWithin(BEFORE_HEARTBEAT);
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
    await().atMost(BEFORE_HEARTBEAT).until(() -> follower.unsyncedBytes() > 1 << 17);
    resume();
    assertThat(get(large).offset()).isEqualTo(get(first).offset() + 1);
  }

  /** The followers have committed the previous entry, so the next batch need not wait for it. */
  @Test
  void shouldNotWaitOnALeaderWhoseDiskIsTheSlowestOne() {
    cluster.stored(leader).hang();

    for (int i = 0; i < 3; i++) {
      assertThat(cluster.log(leader).append("three", i, bytes("x")))
          .succeedsWithin(BEFORE_HEARTBEAT);
    }
  }
}
