package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.assertAppended;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that a node that floods the leader with appends cannot starve the other nodes. */
@Execution(ExecutionMode.CONCURRENT)
class OverloadContractTest {
  private static final int PAYLOAD = 10_000;
  private static final int MAX_BYTES = 1 << 20;

  /** Longer than the backoff before a rejected append is resent. */
  private static final Duration QUIET_PERIOD = Duration.ofMillis(500);

  private final TestCluster cluster =
      TestCluster.started(
          3,
          TestCluster.calm()
              .maxPayloadBytes(PAYLOAD)
              .maxBatchBytes(2 * PAYLOAD)
              .maxInFlightBytes(MAX_BYTES)
              .build());

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Appends on a node until it signals backpressure, and returns the accepted appends. */
  private List<CompletableFuture<AppendResult>> flood(String node) {
    List<CompletableFuture<AppendResult>> taken = new ArrayList<>();
    CompletableFuture<AppendResult> next = cluster.log(node).append(node, 0, new byte[PAYLOAD]);
    while (!next.isCompletedExceptionally()) {
      taken.add(next);
      next = cluster.log(node).append(node, taken.size(), new byte[PAYLOAD]);
    }
    assertThat(taken).hasSizeBetween(MAX_BYTES / PAYLOAD / 2, MAX_BYTES / PAYLOAD);
    return taken;
  }

  /** Regression: forwarded appends got only 3% of the throughput of a busy leader's own appends. */
  @Test
  void shouldReserveLeaderCapacityForForwardedAppends() {
    String leader = cluster.awaitLeader();
    assertAcceptsAppendFrom(cluster.other(leader), leader, leader);
  }

  @Test
  void shouldReserveLeaderCapacityForLocalAppends() {
    String leader = cluster.awaitLeader();
    assertAcceptsAppendFrom(leader, leader, cluster.other(leader));
  }

  private void assertAcceptsAppendFrom(String node, String leader, String flooding) {
    // given: nothing can be committed, and one node appends up to its limit
    cluster.others(leader).forEach(id -> cluster.stored(id).hang());
    List<CompletableFuture<AppendResult>> flood = flood(flooding);
    long taken = awaitStableLastIndex(leader);
    // when
    CompletableFuture<AppendResult> append = cluster.log(node).append("other", 0, bytes("x"));
    // then
    await().atMost(SOON).until(() -> cluster.stored(leader).lastIndex() > taken);
    cluster.others(leader).forEach(id -> cluster.stored(id).resume());
    assertThat(get(append).offset()).isLessThan(flood.size());
    assertAppended(flood.size(), get(flood.get(flood.size() - 1)));
  }

  /** Waits until the leader's last index stops growing, and returns it. */
  private long awaitStableLastIndex(String leader) {
    long[] last = {0, 0}; // the last index, and the time when it changed
    await()
        .atMost(SOON)
        .until(
            () -> {
              long now = cluster.stored(leader).lastIndex();
              if (now != last[0]) {
                last[0] = now;
                last[1] = System.nanoTime();
              }
              return now > 1 && System.nanoTime() - last[1] > QUIET_PERIOD.toNanos();
            });
    return last[0];
  }
}
