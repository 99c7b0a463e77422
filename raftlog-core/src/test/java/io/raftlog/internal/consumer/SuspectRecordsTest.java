package io.raftlog.internal.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.StartAt;
import io.raftlog.internal.consumer.failures.AttemptMarker;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a batch handler's batch sizes after the previous owner crashed before its first commit. */
@Tag("slow")
class SuspectRecordsTest {
  private static final int RECORDS = 256;
  private static final SubscriptionId GROUP = SubscriptionId.of("billing");

  private final RaftLogNode node =
      RaftLogNode.builder("n1")
          .cluster("test")
          .member("n1", "in-memory")
          .transport(new MemoryNetwork().transport())
          .storage(new MemoryStorage())
          .log("orders")
          .start();
  private final RaftLog log = node.log("orders");

  private record Call(int records, AttemptMarker.Kind storedNote) {}

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void shouldGiveASlowHandlerSmallBatchesAfterThePreviousOwnerCrashed() {
    // given
    log.appendMessages("p", 0, Collections.nCopies(RECORDS, Message.of(new byte[1]))).join();
    ConsumeOptions options = ConsumeOptions.DEFAULT.withStart(StartAt.earliest());
    log.subscription(GROUP.toString()).join();
    GroupConsumer other = (GroupConsumer) log.consume("other", options, record -> {});
    LogPort port = other.log();
    long nonce = new AttemptMarker(AttemptMarker.Kind.WORKING, 0).encode(0, 1, 0);
    port.append(new ControlRun.Claim(GROUP, port.positions().get(GROUP).generation(), nonce, 0))
        .join();
    List<Call> calls = new CopyOnWriteArrayList<>();

    // when
    ConsumerFeed feed =
        log.consumeBatches(
            GROUP.toString(),
            options,
            batch -> {
              Subscribed stored = port.positions().get(GROUP);
              calls.add(
                  new Call(
                      batch.size(),
                      AttemptMarker.decode(stored.nonce(), batch.get(0).offset(), 0).kind()));
              if (calls.size() == 1) {
                TimeUnit.SECONDS.sleep(1); // the handler's work
              }
            });

    // then
    await().until(() -> feed.status().handled() == RECORDS);
    assertThat(calls).hasSize(31);
    assertThat(calls.subList(0, 16)).containsOnly(new Call(1, AttemptMarker.Kind.CALLING));
    assertThat(calls.subList(16, 31)).containsOnly(new Call(16, AttemptMarker.Kind.WORKING));
  }
}
