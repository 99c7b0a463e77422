package io.raftlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests that transfers that outlast an election timeout cause neither repeated resends nor repeated
 * elections. Bytes are counted at the sender, before a link can drop them.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class SlowLinkContractTest {
  /** At least three times as long as each test takes without resends. */
  private static final Duration LONG = Duration.ofSeconds(30);

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  private TestCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldKeepItsLeaderWhileEntriesFillTheLink() {
    // given: one payload takes almost two election timeouts
    LogOptions patient = plain().electionTimeout(Duration.ofSeconds(2)).build();
    cluster = TestCluster.started(3, patient);
    String leader = cluster.awaitLeader();
    long term = term();
    for (String from : cluster.members()) {
      cluster.others(from).forEach(to -> cluster.network.slow(from, to, 300_000));
    }
    // when
    int count = 4;
    List<CompletableFuture<AppendResult>> appends = append(leader, count, MIB);
    // then
    awaitAll(appends);
    assertThat(term()).isBetween(term, term + 1);
    for (String id : cluster.others(leader)) {
      assertThat(cluster.network.bytes(leader, id)).isLessThan(elections(term) * 3 * count * MIB);
    }
  }

  @Test
  void shouldNotFillTheLinkWithCopiesOfForwardedAppends() {
    // given: the appends together take four seconds, and eight timeouts pass meanwhile
    cluster = TestCluster.started(3, plain().build());
    String leader = cluster.awaitLeader();
    String follower = cluster.other(leader);
    cluster.network.slow(follower, leader, 2_500_000);
    long term = term();
    // when
    int count = 40;
    List<CompletableFuture<AppendResult>> appends = append(follower, count, 256 * KIB);
    // then
    awaitAll(appends);
    assertThat(cluster.network.bytes(follower, leader))
        .isLessThan(elections(term) * 4 * count * 256 * KIB);
  }

  @Test
  void shouldCatchUpOverASlowLink() {
    // given: a follower must catch up from the leader's disk, at 700 ms per MiB
    cluster = TestCluster.started(3, plain().cacheBytes(MIB).build());
    String leader = cluster.awaitLeader();
    String follower = cluster.other(leader);
    cluster.stop(follower);
    int count = 60;
    append(leader, count, 100 * KIB).forEach(TestCluster::get);
    cluster.network.slow(leader, follower, 1_500_000);
    long before = cluster.network.bytes(leader, follower);
    // when
    cluster.start(follower);
    // then
    await()
        .atMost(LONG)
        .untilAsserted(
            () -> assertThat(cluster.log(follower).status().endOffset()).isEqualTo(count));
    assertThat(cluster.network.bytes(leader, follower) - before).isLessThan(3L * count * 100 * KIB);
  }

  @Test
  void shouldKeepItsLeaderWhileABacklogFillsTheLinkToItsOnlyFollower() {
    // given: the window takes four election timeouts to drain
    cluster =
        TestCluster.started(
            3, plain().cacheBytes(MIB).electionTimeout(Duration.ofSeconds(1)).build());
    String leader = cluster.awaitLeader();
    String follower = cluster.others(leader).get(0);
    String third = cluster.others(leader).get(1);
    cluster.stop(follower);
    int count = 120;
    append(leader, count, 200 * KIB).forEach(TestCluster::get);
    cluster.network.slow(leader, follower, 4_000_000);
    long before = cluster.network.bytes(leader, follower);
    long term = term();
    // when
    cluster.start(follower);
    await().atMost(LONG).until(() -> cluster.log(follower).status().endOffset() > 0);
    cluster.kill(third);
    // then
    await().atMost(LONG).until(() -> cluster.log(follower).status().endOffset() == count);
    assertThat(term()).isEqualTo(term);
    assertThat(cluster.network.bytes(leader, follower) - before).isLessThan(count * 300L * KIB);
  }

  private List<CompletableFuture<AppendResult>> append(String id, int count, int bytes) {
    List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      appends.add(cluster.log(id).append("p", i, new byte[bytes]));
    }
    return appends;
  }

  private static void awaitAll(List<CompletableFuture<AppendResult>> appends) {
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(appends.stream().filter(CompletableFuture::isDone).count())
                    .isEqualTo(appends.size()));
    appends.forEach(TestCluster::get);
  }

  /** Returns the number of terms from {@code since} on. Each new term may resend everything. */
  private long elections(long since) {
    return term() - since + 1;
  }

  /** Returns the highest term on any running node. */
  private long term() {
    return cluster.running().stream()
        .mapToLong(id -> cluster.log(id).status().term())
        .max()
        .orElseThrow();
  }

  /** Disables compression, because the all-zero payloads must saturate the link. */
  private static LogOptions.Builder plain() {
    return LogOptions.builder().compression(Compression.OFF);
  }
}
