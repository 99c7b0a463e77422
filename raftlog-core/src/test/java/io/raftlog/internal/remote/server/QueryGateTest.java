package io.raftlog.internal.remote.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class QueryGateTest {
  private final AtomicLong all = new AtomicLong();
  private final QueryGate gate = new QueryGate(all);

  private static boolean runs(QueryGate.Permit pass, int resultBytes) {
    return pass.apply(() -> new byte[resultBytes]).length == resultBytes && !pass.isRejected;
  }

  @Test
  void shouldRejectOnlyTheConnectionWithALargeResultInFlight() {
    QueryGate.Permit large = gate.newPermit();
    assertThat(runs(large, 2 << 20)).isTrue();

    assertThat(runs(gate.newPermit(), 1)).isFalse();
    assertThat(runs(new QueryGate(all).newPermit(), 1)).isTrue();
    large.release();
    assertThat(runs(gate.newPermit(), 1)).isTrue();
  }

  @Test
  void shouldNotCountTheResultOfACancelledQuery() {
    QueryGate.Permit cancelled = gate.newPermit();
    cancelled.release();

    assertThat(runs(cancelled, 100)).isTrue();

    assertThat(all).hasValue(0);
  }
}
