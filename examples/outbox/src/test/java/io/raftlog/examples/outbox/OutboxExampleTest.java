package io.raftlog.examples.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ConsumerFeed;
import io.raftlog.ProducerFencedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Subscription;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The producer and the consumer resume, and each stops when another one takes over. */
class OutboxExampleTest {
  private RaftLogNode node;
  private RaftLog log;

  @BeforeEach
  void startNode() {
    node =
        RaftLogNode.builder("n1")
            .cluster("test")
            .member("n1", "in-memory")
            .transport(new MemoryNetwork().transport())
            .storage(new MemoryStorage())
            .log("orders")
            .start();
    log = node.log("orders");
  }

  @AfterEach
  void closeNode() {
    node.close();
  }

  @Test
  void shouldContinueWithTheItemThatIsNotInTheLog() throws Exception {
    // given
    log.producer("outbox").join().append(List.of(bytes("0"), bytes("1"))).join();
    BlockingQueue<Long> asked = new LinkedBlockingQueue<>();
    OutboxProducer.Outbox outbox =
        number -> {
          asked.add(number);
          return List.of(bytes(String.valueOf(number)));
        };

    // when
    CompletableFuture<Throwable> ended =
        inThread(
            () -> {
              OutboxProducer.run(outbox, log.producer("outbox").join());
              return null;
            });

    // then
    assertThat(asked.poll(1, TimeUnit.MINUTES)).isEqualTo(2);
    assertThat(asked.poll(1, TimeUnit.MINUTES)).isEqualTo(3);
    assertThat(asked.poll(1, TimeUnit.MINUTES)).isEqualTo(4); // so 3 is in the log
    var successor = log.producer("outbox").join();
    assertThat(ended.get(1, TimeUnit.MINUTES)).isInstanceOf(ProducerFencedException.class);
    assertThat(log.status().endOffset()).isEqualTo(successor.lastSequence() + 1);
    assertThat(log.read(3).join().records().get(0).payloadBytes()).isEqualTo(bytes("3"));
  }

  @Test
  void shouldGoOnWithTheStandbyWhenTheConsumerStops(@TempDir Path directory) {
    // given
    BillingTable table = new BillingTable(directory.resolve("billing"));
    ConsumerFeed first = BillingConsumer.start(log, table);
    log.append("client", 0, List.of(bytes("0"), bytes("1"))).join();
    await().until(() -> first.status().handled() == 2);
    ConsumerFeed second = BillingConsumer.start(log, table);

    // when
    first.close();
    log.append("client", 2, bytes("2")).join();

    // then
    await().until(() -> second.status().handled() == 1);
    assertThat(table.counts()).containsEntry("none requests", 3L);
  }

  @Test
  @SuppressWarnings("deprecation")
  void shouldCountEachRecordOnceWhenAnotherConsumerTakesOver(@TempDir Path directory)
      throws Exception {
    // given
    BillingTable table = new BillingTable(directory.resolve("billing"));
    Subscription first = log.subscription("billing").join();
    CompletableFuture<Throwable> ended =
        inThread(
            () -> {
              BillingConsumer.run(log, first, table);
              return null;
            });
    log.append("client", 0, List.of(bytes("0"), bytes("1"))).join();

    // when
    Subscription second = log.subscription("billing").join();
    log.append("client", 2, bytes("2")).join();

    // then
    assertThat(ended.get(1, TimeUnit.MINUTES)).isNull();
    var unused =
        inThread(
            () -> {
              BillingConsumer.run(log, second, table);
              return null;
            });
    await().until(() -> table.counts().getOrDefault(BillingTable.NEXT, 0L) == 3);
    assertThat(table.counts())
        .containsEntry("none requests", 3L)
        .containsEntry(BillingTable.NEXT, 3L);
  }

  /** Completes with the exception that ended the task, or null. */
  private static CompletableFuture<Throwable> inThread(Callable<Void> task) {
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                task.call();
                ended.complete(null);
              } catch (Throwable e) {
                ended.complete(e);
              }
            });
    thread.setDaemon(true);
    thread.start();
    return ended;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
