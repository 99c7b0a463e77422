package io.raftlog;

import static io.raftlog.MachineCluster.thrown;
import static io.raftlog.MachineCluster.until;
import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the default size of the request-id table, and how expiry frees its capacity. */
@Tag("slow")
class RequestCapacityTest {
  @Test
  void shouldFitTheDefaultLimitsIntoASixthOfTheHeap() {
    StateOptions small = StateOptions.forHeap(128L << 20);
    StateOptions large = StateOptions.forHeap(2L << 30);

    assertThat(
            (long) small.maxRequests() * StateOptions.REQUEST_HEAP_BYTES + small.maxRequestBytes())
        .isBetween(21L << 20, (128L << 20) / 6);
    assertThat(large.maxRequests()).isEqualTo(500_000);
    assertThat(large.maxRequestBytes()).isEqualTo(128L << 20);
  }

  @Test
  void shouldExpireIdsBehindOneWithALongExpiry() {
    StateOptions brief =
        StateOptions.DEFAULT.withMaxRequests(2).withRequestExpiry(Duration.ofMillis(100));
    try (MachineCluster cluster =
        new MachineCluster(1, TestCluster.fast(), brief.withRequestExpiry(Duration.ofDays(1)))) {
      Answer kept = get(cluster.on("n1").submit("long", bytes("a")));
      for (int start = 0; start < 2; start++) {
        cluster.on("n1").close();
        Replicated<Ledger> machine =
            cluster.nodes.node("n1").replicated(LOG, () -> new Ledger(event -> {}), brief);

        for (String id : List.of("b" + start, "c" + start)) {
          until(() -> thrown(machine.submit(id, bytes(id))) == null);
        }

        assertThat(get(machine.submit("long", bytes("a")))).isEqualTo(kept);
        get(machine.snapshot());
        machine.close();
      }
    }
  }
}
