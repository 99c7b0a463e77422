package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus.OutboxBacklog;
import io.raftlog.internal.shared.ConsumerInternals;
import io.raftlog.internal.shared.LogReport;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class OutboxStatusTest extends OrdersNodeTest {
  @Test
  void shouldShowAnOutboxAsUnknownUntilItsRelayReports() {
    ConsumerFeed relay = orders.consume("outbox/shop", record -> {});
    relay.subscribed().join();
    assertThat(shell.ok("status")).containsPattern("outbox/shop +- +- +-");
    assertThat(shell.ok("subscriptions")).containsPattern("outbox/shop +0 +- ");

    ConsumerInternals.of(relay).setOutboxBacklog(new OutboxBacklog(12, 3, Duration.ofHours(2)));
    until(() -> !LogReport.outboxesOf(orders.consumers()).isEmpty());

    assertThat(shell.ok("status")).containsPattern("outbox/shop +12 +3 +2h0m");
    assertThat(shell.ok("status --json")).contains("\"outbox\":{\"backlog\":12,\"delayed\":3,");

    shell.ok("subscriptions pause orders outbox/shop");
    assertThat(shell.ok("status")).contains("is paused, so its rows (12 so far) wait");
    assertThat(shell.ok("subscriptions")).containsPattern("outbox/shop +0 +12 rows .* 2h0m");
  }
}
