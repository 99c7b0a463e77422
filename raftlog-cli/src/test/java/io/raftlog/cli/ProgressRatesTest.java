package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.admin.internal.protocol.NodeView;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProgressRatesTest {
  private final ProgressRates rates = new ProgressRates();

  @Test
  void shouldEstimateTheTimeFromHowFastTheRemainderShrinks() {
    assertThat(update(0, 0, 10_000)).isEqualTo("; n3 works [orders]");
    assertThat(update(10, 5_000, 9_000)).endsWith(", 500 records/s, about 1m30s left");
  }

  @Test
  void shouldGiveNoTimeWhileTheLogGrowsFaster() {
    update(0, 0, 100);

    assertThat(update(10, 50, 200)).endsWith(", 5 records/s, time left unknown");
  }

  @Test
  void shouldMeasureAgainWhenTheWorkRestarts() {
    update(0, 900, 100);
    update(10, 0, 1_000);

    assertThat(update(11, 100, 900)).endsWith(", 100 records/s, about 9s left");
  }

  private String update(long seconds, long offset, long left) {
    return rates.update(
        List.of(new NodeView.Notice("n3", "orders", "INDEXING", "works", offset, left)),
        TimeUnit.SECONDS.toNanos(seconds));
  }
}
