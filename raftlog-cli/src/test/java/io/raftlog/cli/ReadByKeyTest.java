package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Message;
import io.raftlog.admin.internal.protocol.RecordView;
import io.raftlog.admin.internal.protocol.Route;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReadByKeyTest extends OrdersNodeTest {
  @Test
  void shouldFindARareKeyWithSeveralBoundedRequests() {
    Random random = new Random(1);
    for (int sequence = 0; sequence < 40; sequence++) {
      byte[] payload = new byte[512 << 10];
      random.nextBytes(payload);
      orders.append("shop", sequence, Message.of(payload).withTextKey("common")).join();
    }
    shell.ok("append orders --key rare tea");

    RecordView.Page first =
        endpoint.call(Endpoint.Query.of(Route.READ).with("log", "orders").with("key", "rare"));

    assertThat(first.records()).isEmpty();
    assertThat(first.nextOffset()).isBetween(1L, 39L);
    assertThat(shell.fails(Exit.OK, "read orders --key rare"))
        .contains("found 1 record in offsets 0 to 40", "tea");
  }

  @Test
  void shouldEndTheSearchAtATimeEvenIfNoLaterRecordHasTheKey() {
    long millis =
        orders.append("shop", 0, Message.ofText("tea").withTextKey("a")).join().timestamp();
    until(() -> System.currentTimeMillis() > millis + 1);
    shell.ok("append orders --key b milk sugar");

    assertThat(
            shell.fails(Exit.OK, "read orders --key a --until", Instant.ofEpochMilli(millis + 1)))
        .contains("found 1 record in offsets 0 to 0");
  }

  @Test
  void shouldFindAKeyThatIsTooLongForARequest() {
    String key = "k".repeat(3_000);
    shell.ok("append orders tea --key", key);

    assertThat(shell.ok("read orders --key", key)).contains("tea");
  }
}
