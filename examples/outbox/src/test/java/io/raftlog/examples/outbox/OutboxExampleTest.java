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
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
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
  @SuppressWarnings("deprecation")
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

  /** A table with an identity column, whose next deletion can be made to fail. */
  private static final class Table implements OutboxTable {
    final Map<Integer, Row> rows = new ConcurrentSkipListMap<>();
    final AtomicLong mark = new AtomicLong();
    final AtomicBoolean crashes = new AtomicBoolean();

    void commit(int number, String text) {
      rows.put(number, new Row(UUID.randomUUID(), bytes(text)));
    }

    @Override
    public List<Row> oldestRows() {
      return rows.values().stream().limit(2).toList();
    }

    @Override
    public long mark() {
      return mark.get();
    }

    @Override
    public void delete(List<UUID> ids, long next) {
      if (crashes.getAndSet(false)) {
        throw new IllegalStateException("crashed");
      }
      rows.values().removeIf(row -> ids.contains(row.id()));
      mark.accumulateAndGet(next, Math::max);
    }
  }

  private CompletableFuture<Throwable> relay(Table table) {
    var producer = log.producer("outbox").join();
    return inThread(
        () -> {
          OutboxRelay.run(table, log, producer);
          return null;
        });
  }

  @Test
  void shouldRelayEachRowOnceDespiteGapsLateCommitsAndACrash() throws Exception {
    // given: the relay crashes between its append and its deletion
    Table table = new Table();
    table.commit(1, "A");
    table.commit(4, "C");
    table.commit(9, "D");
    table.crashes.set(true);
    assertThat(relay(table).get(1, TimeUnit.MINUTES)).hasMessage("crashed");
    assertThat(log.subscriptions().get(0).position()).as("retained from").isZero();
    log.append("other", 0, bytes("X")).join();

    // when
    CompletableFuture<Throwable> second = relay(table);
    await().until(table.rows::isEmpty);
    table.commit(2, "B");
    await().until(table.rows::isEmpty);

    // then
    assertThat(second).isNotDone();
    assertThat(log.read(0).join().records())
        .extracting(record -> new String(record.payloadBytes(), UTF_8))
        .containsExactly("A", "C", "X", "D", "B");
  }

  @Test
  void shouldStopARelayWhoseSuccessorHasRegistered() throws Exception {
    Table table = new Table();
    CompletableFuture<Throwable> first = relay(table);
    log.producer("outbox").join();
    table.commit(1, "A");

    assertThat(first.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(ProducerFencedException.class);
    assertThat(table.rows).hasSize(1);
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
