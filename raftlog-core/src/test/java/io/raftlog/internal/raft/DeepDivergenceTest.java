package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.Extent;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.raft.state.HardState;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that a deeply diverged log is repaired with one round trip per term. */
final class DeepDivergenceTest {
  private static final int ENTRIES = 100_000;
  private static final int TERMS = 300;

  /** Creates a long log whose terms after the first entry are all even or all odd. */
  private static List<Extent> log(CoreCluster cluster, int parity) {
    StringBuilder terms = new StringBuilder("1");
    for (int i = 0; i < ENTRIES; i++) {
      int term = 2 + 2 * (int) ((long) i * TERMS / ENTRIES) + parity;
      terms.append(' ').append(term);
    }
    return cluster.extents(1, terms.toString());
  }

  @Test
  void shouldConvergeWithARejectionPerTermAndSendEachEntryOnce() {
    CoreCluster cluster = CoreCluster.of(3).holdTimers();
    HardState state = new HardState(2 * TERMS + 1, null, CoreCluster.FORMATION);
    List<Extent> leaders = log(cluster, 1);
    cluster.server("n1").disk().preset(state, leaders, 0);
    cluster.server("n2").disk().preset(state, leaders, 0);
    cluster.server("n3").disk().preset(state, log(cluster, 0), 0);
    AtomicInteger rejections = new AtomicInteger();
    AtomicInteger sentEntries = new AtomicInteger();
    cluster
        .network()
        .tap(
            e -> {
              if (e.message() instanceof AppendResponse response && !response.success()) {
                rejections.incrementAndGet();
              } else if (e.message() instanceof AppendRequest request
                  && e.to().value().equals("n3")) {
                sentEntries.addAndGet(request.entries().size());
              }
            });
    cluster.start();

    assertThat(cluster.elect("n1")).isTrue();
    cluster.settle();

    assertThat(cluster.server("n3").log()).isEqualTo(cluster.server("n1").log());
    assertThat(rejections.get()).isLessThanOrEqualTo(TERMS + 10);
    assertThat(sentEntries.get()).isBetween(ENTRIES, ENTRIES + 10);
  }
}
