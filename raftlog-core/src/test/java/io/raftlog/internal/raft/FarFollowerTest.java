package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.AppendRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a follower of a busy log whose round-trip time exceeds the heartbeat interval. */
final class FarFollowerTest {
  /** Ten entries fit into a request, so one request per round trip cannot keep up with the load. */
  private static final int ENTRY_BYTES = 100_000;

  private final CoreCluster cluster = CoreCluster.withLogs("1", "1", "1");

  @BeforeEach
  void start() {
    cluster.holdTimers().start();
    assertThat(cluster.elect("n1")).isTrue();
    cluster.settle();
    cluster.network().farAway("n3", 150);
  }

  @Test
  void shouldBeReadmitted() {
    Server fresh = cluster.wipe("n3");

    assertThat(underLoad(300, () -> votes(fresh))).isTrue();
  }

  @Test
  void shouldNotBeReadmittedWhileItIsMoreThanAnElectionTimeoutBehind() {
    cluster.network().farAway("n3", 300);
    Server fresh = cluster.wipe("n3");

    assertThat(underLoad(500, () -> votes(fresh))).isFalse();
  }

  @Test
  void shouldCatchUpFromTheStorage() {
    returnAfterDowntime();

    assertThat(underLoad(500, this::isCaughtUp)).isTrue();
  }

  @Test
  void shouldCatchUpFromTheStorageWhenRequestsAreLost() {
    returnAfterDowntime();
    AtomicInteger requests = new AtomicInteger();
    cluster
        .network()
        .drop(
            e ->
                e.to().value().equals("n3")
                    && e.message() instanceof AppendRequest request
                    && !request.entries().isEmpty()
                    && requests.incrementAndGet() % 20 == 0
                    && requests.get() < 200);

    assertThat(underLoad(1_000, this::isCaughtUp)).isTrue();
  }

  private void returnAfterDowntime() {
    cluster.keepTail(50);
    cluster.crash("n3");
    underLoad(500, () -> false);
    cluster.restart("n3");
  }

  private boolean isCaughtUp() {
    return cluster.server("n1").log().size() - cluster.server("n3").log().size() <= 20;
  }

  private boolean votes(Server server) {
    Membership membership = cluster.checks().committedMembership();
    return membership != null && !membership.isJoint() && membership.contains(server.member());
  }

  /** Appends an entry every 10 ms, until the condition holds or all are appended. */
  private boolean underLoad(int entries, BooleanSupplier condition) {
    for (int i = 0; i < entries && !condition.getAsBoolean(); i++) {
      cluster.server("n1").append(ENTRY_BYTES);
      cluster.run(10);
    }
    return condition.getAsBoolean();
  }
}
