package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.Consistency;
import io.raftlog.DeadLetter;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.NodeClosedException;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.Retention;
import io.raftlog.Subscription;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the recipes of docs/use/exactly-once.md. */
class ExactlyOncePageTest {
  @SuppressWarnings("ClassCanBeStatic") // the page shows it as a top-level class
  // snippet copy
  class Invoicer {
    final RaftLog orders;
    final RaftLog invoices;
    final Subscription hold; // keeps the newest results from being trimmed
    final Producer writer;
    final Subscription progress;

    /** Takes over from the previous instance, and finishes its last step. */
    Invoicer(RaftLog orders, RaftLog invoices) {
      this.orders = orders;
      this.invoices = invoices;
      hold = invoices.subscription("invoicer").join();
      writer = invoices.producer("invoicer").join(); // fences the previous writer
      progress = orders.subscription("invoicer").join();
      long end = invoices.endOffset(Consistency.LINEARIZABLE).join();
      for (long offset = hold.position(); offset < end; ) {
        ReadResult results = invoices.read(offset, 500).join();
        for (LogRecord result : results.records()) {
          if (result.producerId().equals(writer.id())) {
            String next = result.header("next-order").orElseThrow().text();
            progress.commit(Long.parseLong(next)).join();
          }
        }
        offset = results.nextOffset();
      }
    }

    /** Call this in a loop. After any exception, create a new Invoicer. */
    void step() {
      long settled = invoices.endOffset(Consistency.LINEARIZABLE).join();
      ReadOptions fresh = ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);
      ReadResult batch =
          orders.read(progress.position(), fresh.withWaitFor(Duration.ofSeconds(1))).join();
      String next = Long.toString(batch.nextOffset());
      List<Message> results =
          batch.records().stream()
              .filter(order -> !DeadLetter.isReplayForOtherGroup(order, "invoicer"))
              .map(order -> Message.of(order.payloadBytes()).withTextHeader("next-order", next))
              .toList();
      if (!results.isEmpty()) {
        writer.appendMessages(results).join(); // atomic: all results or none
      }
      progress.commit(batch.nextOffset()).join();
      hold.commit(settled).join();
    }
  }

  // end

  @Test
  void shouldCopyEachRecordOnceIntoALogThatIsTrimmed() {
    try (RaftLogNode node = MemoryNode.start()) {
      RaftLog orders = node.log("orders");
      RaftLog invoices =
          node.createLog("invoices", LogOptions.builder().retention(Retention.NEEDED).build())
              .join();
      orders.append("shop", 0, Collections.nCopies(25, new byte[1])).join();
      Invoicer first = new Invoicer(orders, invoices);
      first.step();
      first.step();
      first.progress.close(); // the next step fails between its append and its commit
      assertThatThrownBy(first::step).hasCauseInstanceOf(NodeClosedException.class);
      await().atMost(Duration.ofSeconds(60)).until(() -> invoices.status().startOffset() > 0);
      orders.append("shop", 25, new byte[1]).join();

      new Invoicer(orders, invoices).step();

      assertThat(invoices.status().endOffset()).isEqualTo(26);
    }
  }
}
