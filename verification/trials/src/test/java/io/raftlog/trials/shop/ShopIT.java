package io.raftlog.trials.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.trials.CapturedConsole;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("full")
class ShopIT {
  @Test
  void shouldSellEachUnitOnceWhenTheLeaderIsKilled() {
    CapturedConsole captured = new CapturedConsole();
    boolean verified = new ShopTrial(captured.console()).run();
    assertThat(verified).as(captured.text()).isTrue();
    assertThat(captured.text()).contains("kill -9", "all 5 nodes have the same state");
  }
}
