package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ConsumeOptions;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.RetryLaterException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the handler of docs/use/tenants.md against endpoints that fail. */
@Tag("slow")
class TenantsPageTest {
  private final List<String> delivered = new CopyOnWriteArrayList<>();
  private final AtomicInteger rejections = new AtomicInteger();
  private final AtomicInteger outages = new AtomicInteger();
  private volatile boolean isDown = true;

  @Test
  void shouldWaitOutAnOutageAndGiveUpARejectedRecordAtItsFirstAttempt() {
    try (RaftLogNode node = MemoryNode.start()) {
      RaftLog log = node.log("orders");
      RaftLog failed = node.createLog("failed", LogOptions.builder().build()).join();
      List<Message> events =
          Stream.of("down", "rejected", "healthy", "last")
              .map(text -> Message.ofText(text).withTextKey(text.equals("healthy") ? "b" : "a"))
              .toList();
      log.appendMessages("shop", 0, events).join();

      deliver(log);

      await().until(() -> outages.get() > 1 && !delivered.isEmpty());
      assertThat(delivered).containsExactly("healthy");
      isDown = false;
      await().until(() -> delivered.contains("last"));
      assertThat(delivered).containsExactly("healthy", "down", "last");
      assertThat(rejections).hasValue(1);
      assertThat(failed.read(0).join().records())
          .extracting(LogRecord::text)
          .containsExactly("rejected");
    }
  }

  private void deliver(RaftLog log) {
    // snippet webhooks
    ConsumeOptions options =
        ConsumeOptions.DEFAULT
            .withSlices(64)
            .withDeadLetters("failed")
            .withRetryIf(failure -> false);
    log.consume(
        "webhooks",
        options,
        record -> {
          int status = post(record); // 503 if the endpoint is unreachable
          Duration age = Duration.ofMillis(System.currentTimeMillis() - record.timestamp());
          if (status >= 500 && age.toHours() < 12) {
            throw RetryLaterException.forKey("status " + status, age.dividedBy(10).plusSeconds(1));
          }
          if (status >= 300) {
            throw new IllegalStateException("giving up after status " + status);
          }
        });
    // end
  }

  private int post(LogRecord record) {
    if (record.text().equals("down") && isDown) {
      outages.incrementAndGet();
      return 503;
    }
    if (record.text().equals("rejected")) {
      rejections.incrementAndGet();
      return 400;
    }
    delivered.add(record.text());
    return 200;
  }
}
