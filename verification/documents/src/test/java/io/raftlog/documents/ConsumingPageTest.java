package io.raftlog.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.raftlog.Consistency;
import io.raftlog.ConsumeHandler;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.DeadLetter;
import io.raftlog.Header;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.Retention;
import io.raftlog.StaleReadException;
import io.raftlog.StartAt;
import io.raftlog.Subscription;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.SubscriptionStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the examples of docs/use/consuming.md, docs/use/retries.md, docs/use/reading.md and
 * docs/reference/metrics.md. {@link DocumentedCodeTest} checks that the marked snippets match the
 * documentation.
 */
class ConsumingPageTest {
  private static final int RECORDS = 30;

  private final List<Long> billed = new CopyOnWriteArrayList<>();
  private final List<String> sent = new CopyOnWriteArrayList<>();
  private final List<String> traceIds = new CopyOnWriteArrayList<>();
  private final List<String> stored = new CopyOnWriteArrayList<>();
  private RaftLogNode node;
  private RaftLog log;

  @BeforeEach
  void startNode() {
    node = MemoryNode.start();
    log = node.log("orders");
    List<byte[]> payloads = new ArrayList<>();
    for (int i = 0; i < RECORDS; i++) {
      payloads.add(("order " + i).getBytes(UTF_8));
    }
    log.appendMessages("checkout", 0, payloads.stream().map(Message::of).toList()).join();
  }

  @AfterEach
  void closeNode() {
    node.close();
  }

  @Test
  void shouldReadTheWholeLogAfterATrim() {
    log.trimBefore(5).join();
    await().until(() -> log.status().startOffset() == 5);
    // snippet read
    List<String> orders = new ArrayList<>();
    ReadResult result = log.read(log.status().startOffset(), 500).join();
    while (!result.records().isEmpty()) {
      for (LogRecord record : result.records()) {
        orders.add(record.text());
      }
      result = log.read(result.nextOffset(), 500).join();
    }
    // end
    assertThat(orders).hasSize(RECORDS - 5);
  }

  @Test
  void shouldWaitForARecord() {
    ReadOptions waiting =
        ReadOptions.DEFAULT.withMaxRecords(500).withWaitFor(Duration.ofSeconds(30));
    CompletableFuture<ReadResult> next = log.read(log.status().endOffset(), waiting);
    assertThat(next).isNotDone();
    log.append("checkout", RECORDS, new byte[1]).join();
    assertThat(next.join().records()).hasSize(1);
  }

  @Test
  void shouldReadFromATimestamp() {
    long offset = log.offsetAt(Instant.now().minus(Duration.ofHours(1))).join();
    ReadResult result = log.read(offset).join();
    assertThat(result.records().get(0).offset()).isZero();
  }

  @Test
  void shouldSubscribe() {
    log.subscribe(StartAt.earliest(), this::bill);
    awaitBilled(0);
  }

  @Test
  void shouldConsume() {
    // snippet consume
    ConsumerFeed mails =
        log.consume(
            "mails",
            record -> {
              String order = record.keyText(); // the order id, unchanged by a replay
              System.out.println("mail for order " + order); // may block or throw
            });
    // end
    // snippet slices
    ConsumerFeed index = log.consume("index", ConsumeOptions.DEFAULT.withSlices(128), record -> {});
    // end

    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () -> {
              assertThat(log.subscriptions())
                  .containsExactly(
                      new SubscriptionStatus("index", RECORDS, 0),
                      new SubscriptionStatus("mails", RECORDS, 0));
              assertThat(List.of(mails, index))
                  .allMatch(feed -> feed.status().handled() == RECORDS);
            });
  }

  private void awaitBilled(long fromOffset) {
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThat(billed).containsExactlyElementsOf(offsets(fromOffset)));
  }

  private static List<Long> offsets(long fromOffset) {
    return LongStream.range(fromOffset, RECORDS).boxed().toList();
  }

  private void bill(LogRecord record) {
    billed.add(record.offset());
  }

  @Test
  @Tag("slow")
  @Tag("full")
  void shouldRetryOnlyTheDeadLettersOfTheSameGroup() {
    RaftLog failed = node.createLog("failed").join();
    log.consume(
        "mails",
        ConsumeOptions.DEFAULT.withDeadLetters("failed").withAttempts(1),
        record -> {
          if (record.offset() == 0) {
            throw new IllegalStateException("the mailbox is full");
          }
        });
    await().atMost(Duration.ofMinutes(1)).until(() -> failed.status().endOffset() == 1);
    ConsumeOptions delayed = ConsumeOptions.DEFAULT.withDelay(Duration.ofMillis(100));

    // snippet retryLog
    LogOptions aWeek = LogOptions.builder().retention(Retention.ofAge(Duration.ofDays(7))).build();
    RaftLog retries = node.createLog("archive-retries", aWeek).join();
    log.consume(
        "archive", ConsumeOptions.DEFAULT.withDeadLetters(retries.id()), record -> store(record));
    retries.consume("archive", delayed.withDeadLetters("failed"), record -> store(record));
    // end

    await().atMost(Duration.ofMinutes(1)).until(() -> stored.size() >= RECORDS);
    assertThat(stored).doesNotHaveDuplicates().contains("order 7");
  }

  /** Fails for one order, until that order comes from the retry log. */
  private void store(LogRecord record) {
    if (record.offset() == 7) {
      throw new IllegalStateException("the archive is busy");
    }
    stored.add(record.text());
  }

  @Test
  void shouldCommitResults() throws InterruptedException {
    // snippet results
    Subscription invoicing = log.subscription("invoicing").join();
    ReadResult batch = log.read(invoicing.position(), 500).join();
    List<Message> invoices =
        batch.records().stream()
            .filter(record -> !record.producerId().equals("invoicing")) // skip its own results
            .filter(record -> !DeadLetter.isReplayForOtherGroup(record, "invoicing"))
            .map(record -> Message.ofText("invoice " + DeadLetter.originalOffset(record)))
            .toList();
    log.whenRoom(() -> invoicing.commit(batch.nextOffset(), invoices)).join();
    // end
    assertThat(invoicing.position()).isEqualTo(RECORDS);
    assertThat(log.read(RECORDS, 500).join().records()).hasSize(RECORDS);
  }

  @Test
  void shouldFenceTheOlderConsumer() {
    Subscription old = log.subscription("shipping").join();
    old.commit(2).join();
    Subscription successor = log.subscription("shipping").join(); // on any node; resumes at 2
    CompletableFuture<Void> late = old.commit(4); // fails, and leaves the offset unchanged
    assertThatThrownBy(late::join).hasCauseInstanceOf(SubscriptionFencedException.class);
    assertThat(successor.position()).isEqualTo(2);
  }

  @Test
  void shouldHonorTheConsistencyOptionsOfARead() {
    long offset = RECORDS - 1;
    ReadOptions everything = ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);
    ReadOptions mine = ReadOptions.DEFAULT.withAtLeast(offset + 1); // appended on another node
    ReadOptions fresh = ReadOptions.DEFAULT.withMaxStaleness(Duration.ofSeconds(1));
    for (ReadOptions options : List.of(everything, mine, fresh)) {
      assertThat(log.read(offset, options).join().records()).hasSize(1);
    }
    ReadOptions tooMuch = mine.withAtLeast(RECORDS + 1).withWaitFor(Duration.ofMillis(50));
    assertThatThrownBy(() -> log.read(0, tooMuch).join())
        .hasCauseInstanceOf(StaleReadException.class);
  }

  @Test
  void shouldRetryARecordWhoseAsynchronousCallFails() {
    // snippet awaiting
    ConsumerFeed texts =
        log.consume("texts", ConsumeHandler.awaiting(record -> sendAsync(record.text())));
    // end
    await().until(() -> sent.size() > RECORDS);
    texts.close();

    assertThat(sent).startsWith("order 0", "order 0", "order 1");
  }

  private CompletionStage<?> sendAsync(String text) {
    sent.add(text);
    return sent.size() == 1
        ? new CompletableFuture<>().orTimeout(10, TimeUnit.MILLISECONDS)
        : CompletableFuture.completedFuture("sent");
  }

  @Test
  void shouldContinueATraceInTheHandler() {
    String traceId = "0123456789abcdef".repeat(2);
    Span request =
        Span.wrap(
            SpanContext.create(
                traceId, "0123456789abcdef", TraceFlags.getSampled(), TraceState.getDefault()));

    Context.root().with(request).wrap(this::consumeAndAppend).run();

    await().until(() -> traceIds.size() > RECORDS);
    assertThat(traceIds.subList(0, RECORDS)).containsOnly(TraceId.getInvalid());
    assertThat(traceIds).endsWith(traceId);
  }

  private void consumeAndAppend() {
    // snippet tracedCalls
    log.consume("shipping", record -> traceOf(record).wrap(() -> ship(record)).run());
    log.producer("shop").join().append(traced(Message.ofText("2 cups"))).join();
    // end
  }

  private void ship(LogRecord unused) {
    traceIds.add(Span.current().getSpanContext().getTraceId());
  }

  // snippet traceHeaders
  Message traced(Message message) {
    Map<String, String> trace = new HashMap<>();
    W3CTraceContextPropagator.getInstance().inject(Context.current(), trace, Map::put);
    for (var header : trace.entrySet()) {
      message = message.withTextHeader(header.getKey(), header.getValue());
    }
    return message;
  }

  static class RecordHeaders implements TextMapGetter<LogRecord> {
    @Override
    public Iterable<String> keys(LogRecord record) {
      return record.headers().stream().map(Header::name).toList();
    }

    @Override
    public String get(LogRecord record, String name) {
      return record.header(name).map(Header::text).orElse(null);
    }
  }

  Context traceOf(LogRecord record) {
    return W3CTraceContextPropagator.getInstance()
        .extract(Context.root(), record, new RecordHeaders());
  }
  // end
}
