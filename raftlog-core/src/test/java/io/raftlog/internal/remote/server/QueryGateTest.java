package io.raftlog.internal.remote.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class QueryGateTest {
  private final AtomicLong all = new AtomicLong();
  private final QueryGate gate = new QueryGate(all);

  private static boolean runs(QueryGate.Pass pass, int resultBytes) {
    return pass.apply(() -> new byte[resultBytes]).length == resultBytes && !pass.isTurnedAway;
  }

  @Test
  void shouldRejectOnlyTheConnectionWithALargeResultInFlight() {
    QueryGate.Pass large = gate.newPass();
    assertThat(runs(large, 2 << 20)).isTrue();

    assertThat(runs(gate.newPass(), 1)).isFalse();
    assertThat(runs(new QueryGate(all).newPass(), 1)).isTrue();
    large.release();
    assertThat(runs(gate.newPass(), 1)).isTrue();
  }

  @Test
  void shouldNotCountTheResultOfACancelledQuery() {
    QueryGate.Pass cancelled = gate.newPass();
    cancelled.release();

    assertThat(runs(cancelled, 100)).isTrue();

    assertThat(all).hasValue(0);
  }
}
