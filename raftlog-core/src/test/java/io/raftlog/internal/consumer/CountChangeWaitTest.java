package io.raftlog.internal.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.NodeId;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.delivery.FakePorts;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.support.threads.ErrorOutput;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CountChangeWaitTest {
  private static final long USUAL_NANOS = Timings.COUNT_CHANGE_WAIT_NANOS;
  private static final long UNDIVIDED_NANOS = USUAL_NANOS + Timings.COUNT_CHANGE_BACKOFF.maxNanos();

  private long nowNanos;
  private final PositionTable table = new PositionTable();
  private final ConsumeCall call =
      FakePorts.call(
          ConsumeOptions.DEFAULT.withSlices(4),
          Map.of(
              "positions",
              arguments -> table,
              "nowNanos",
              arguments -> nowNanos,
              "self",
              arguments -> new NodeId("n1"),
              "logId",
              arguments -> "orders"));
  private final CountChangeWait wait = new CountChangeWait(call);

  @Test
  void shouldNotReportANewGroupWhileTheLogDividesOtherGroups() {
    startWaitingAt(1);
    assertThat(wait.update(false, UNDIVIDED_NANOS - 1)).isNull();

    seekAnotherGroup();

    assertThat(wait.update(false, UNDIVIDED_NANOS)).isNull();
    assertThat(wait.update(false, 2 * UNDIVIDED_NANOS - 1)).isNull();
    assertThat(wait.update(false, 2 * UNDIVIDED_NANOS)).isNotNull();
  }

  @Test
  void shouldReportADividedGroupRegardlessOfOtherGroups() {
    startWaitingAt(2);

    seekAnotherGroup();

    assertThat(wait.update(false, USUAL_NANOS - 1)).isNull();
    assertThat(wait.update(false, USUAL_NANOS)).isNotNull();
  }

  @Test
  void shouldLogALongWaitOnceAndNotAsAWarning() {
    startWaitingAt(2);
    StatusReporter reporter = new StatusReporter(call, null);

    try (ErrorOutput output = new ErrorOutput()) {
      for (; nowNanos < 10 * USUAL_NANOS; nowNanos += USUAL_NANOS) {
        reporter.update(List.of(), nowNanos);
      }

      assertThat(output.text().lines().filter(line -> line.contains("idle until")))
          .singleElement()
          .asString()
          .contains("INFO");
    }
  }

  private void startWaitingAt(int slices) {
    for (int i = 0; i < slices; i++) {
      table.put(call.group().slice(i, slices), new Subscribed(1, 1, 0));
    }
    assertThat(wait.update(false, 0)).isNull();
  }

  private void seekAnotherGroup() {
    table.put(SubscriptionId.SEEKS, new Subscribed(7, 7, Long.MAX_VALUE));
  }
}
