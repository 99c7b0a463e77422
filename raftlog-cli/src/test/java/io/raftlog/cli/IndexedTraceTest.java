package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Message;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.TraceView;
import io.raftlog.internal.shared.ReplicaReport;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the commands on a log with a key index. */
@Tag("slow")
class IndexedTraceTest extends OrdersNodeTest {
  @Override
  RaftLogNode.Builder configure(RaftLogNode.Builder builder) {
    return builder.indexKeys("orders");
  }

  private TraceView page(String key, long from, long before, long limit) {
    return endpoint.call(
        Endpoint.Query.of(Route.TRACE)
            .with("log", "orders")
            .with("key", key)
            .with("from", from)
            .with("before", before)
            .with("limit", limit));
  }

  private static List<Long> offsets(TraceView trace) {
    return trace.records().stream().map(match -> match.record().offset()).toList();
  }

  @Test
  void shouldSayInThePreviewsThatATrimStopsTheEventStore() {
    shell.ok("append orders --key k tea");

    assertThat(shell.fails(Exit.USAGE, "trim orders --before 1")).contains("event store");
    assertThat(shell.fails(Exit.USAGE, "retention orders --keep-for 7d")).contains("event store");
    assertThat(shell.fails(Exit.USAGE, "retention orders --keep-for forever"))
        .doesNotContain("event store");
  }

  @Test
  void shouldFindAKeyBeyondTheRangeOfOneScan() {
    shell.ok("append orders --key k tea");
    for (int i = 0; i < 11; i++) {
      orders
          .appendMessages(
              "filler", i * 10_000L, Collections.nCopies(10_000, Message.of(new byte[0])))
          .join();
    }
    until(() -> ReplicaReport.of(node, "orders").keyIndex().orElseThrow().lag() == 0);

    TraceView trace = page("k", 0, Long.MAX_VALUE, 10);

    assertThat(offsets(trace)).containsExactly(0L);
    assertThat(trace.more()).isFalse();
  }

  @Test
  void shouldPageThroughBothMeaningsOfAKeyWithinTheRange() {
    for (int i = 0; i < 60; i++) {
      String key = List.of("k", "base64:aw==", "other").get(i % 3);
      orders.appendMessages("p", i, List.of(Message.ofText("tea").withTextKey(key))).join();
    }

    assertThat(offsets(page("base64:aw==", 0, 60, 100)))
        .hasSize(40)
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(offsets(page("k", 4, 12, 100))).containsExactly(6L, 9L);
    assertThat(page("k", 4, 12, 100).fromOffset()).isEqualTo(4);
    TraceView newest = page("k", 0, 60, 2);
    assertThat(offsets(newest)).containsExactly(54L, 57L);
    assertThat(newest.more()).isTrue();
    orders.trimBefore(55).join();
    assertThat(offsets(page("k", 0, 60, 100))).containsExactly(57L);
  }

  @Test
  void shouldTraceReplayedCopiesAndWarnAgainstAReplayToAllGroups() {
    shell.ok("append orders --key k bad");
    consume(ONE_ATTEMPT).caughtUp().join();
    isFixed = true;

    assertThat(shell.fails(Exit.USAGE, "subscriptions replay" + GROUP + "--all-groups"))
        .contains("Warning: orders has a key index");
    shell.ok("subscriptions replay" + GROUP + "--yes");

    assertThat(shell.ok("trace orders --key k")).contains("Offset 1 (replay of 0)");
    assertThat(shell.ok("status")).containsPattern("KEY-INDEX-LAG\\s+orders +n1 +\\d");
  }
}
