package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.Pipeline.AUDIT;
import static io.raftlog.Pipeline.FAILED;
import static io.raftlog.Pipeline.GROUP;
import static io.raftlog.Pipeline.INVOICES;
import static io.raftlog.Pipeline.NARROW;
import static io.raftlog.Pipeline.numbers;
import static io.raftlog.TestCluster.get;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write that a callback of a handler's write begins belongs to the same call. */
@Tag("slow")
@SuppressWarnings("FutureReturnValueIgnored") // The consumer waits for its handler's writes.
class ChainedWritesContractTest {
  /** Continues the first write with a second write. */
  private interface Chain extends BiConsumer<CompletableFuture<?>, Append> {}

  private interface Append {
    CompletableFuture<Long> start();
  }

  private static final ConsumeOptions STRICT =
      ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters(FAILED);
  private static final Executor LATER = CompletableFuture.delayedExecutor(20, MILLISECONDS);

  private final Pipeline pipeline = new Pipeline();
  private final RaftLogs app = pipeline.app;

  @AfterEach
  void close() {
    pipeline.close();
  }

  private CompletableFuture<Long> request(String log, String id) {
    return app.events(log).appendRequest(id, Message.ofText(id).withTextKey("key"));
  }

  /** Gives each chain one record, whose second write fails because its id was used. */
  private void runWithFailingSecondWrite(List<Chain> chains) {
    get(app.events(INVOICES).appendRequest("used", Message.ofText("other").withTextKey("key")));
    pipeline.order(chains.size(), offset -> "key " + offset);

    pipeline.consume(
        STRICT,
        order ->
            chains
                .get((int) order.offset())
                .accept(request(INVOICES, order.text()), () -> request(INVOICES, "used")));

    pipeline.awaitCommitted();
  }

  @Test
  void shouldFailTheCallWhoseChainedWriteFails() {
    List<Chain> chains =
        List.of(
            (first, second) -> first.thenCompose(offset -> second.start()),
            (first, second) -> first.thenRun(second::start),
            (first, second) -> first.thenComposeAsync(offset -> second.start()),
            (first, second) -> first.thenAcceptAsync(offset -> second.start(), LATER),
            (first, second) -> first.thenApplyAsync(offset -> second.start().join(), LATER),
            (first, second) -> first.runAfterBothAsync(first, second::start, LATER),
            (first, second) -> CompletableFuture.allOf(first).thenRun(second::start),
            (first, second) -> first.handle((offset, thrown) -> second.start()),
            (first, second) ->
                first
                    .thenComposeAsync(offset -> request(INVOICES, "middle"), LATER)
                    .thenCompose(offset -> request(NARROW, "middle").thenRun(second::start)),
            // The log rejects the next write by throwing, because it is too large.
            (first, second) ->
                first.thenRun(() -> app.log(AUDIT).append("p", 0, new byte[2 << 20])),
            (first, second) -> {
              first.thenCompose(offset -> second.start());
              first.thenCompose(offset -> second.start()).exceptionally(thrown -> -1L);
            });

    runWithFailingSecondWrite(chains);

    assertThat(pipeline.texts(FAILED)).isEqualTo(numbers(chains.size()));
  }

  @Test
  void shouldCommitAfterARecoveryFromAChainedWrite() {
    runWithFailingSecondWrite(
        List.of(
            (first, second) ->
                first.thenCompose(offset -> second.start().exceptionally(any -> -1L)),
            (first, second) ->
                first.thenCompose(offset -> second.start()).exceptionally(any -> -1L),
            (first, second) ->
                first
                    .thenComposeAsync(offset -> second.start(), LATER)
                    .thenApply(offset -> offset)
                    .exceptionallyAsync(any -> -1L, LATER),
            (first, second) ->
                first
                    .thenCompose(offset -> second.start())
                    .exceptionallyCompose(any -> request(INVOICES, "fallback")),
            (first, second) ->
                first
                    .thenApplyAsync(offset -> second.start().join(), LATER)
                    .exceptionally(any -> -1L),
            (first, second) -> {
              try {
                first.thenCompose(offset -> second.start()).join();
              } catch (CompletionException e) {
                assertThat(e).hasCauseInstanceOf(SequenceReusedException.class);
              }
            }));

    assertThat(pipeline.texts(FAILED)).isEmpty();
    assertThat(pipeline.texts(INVOICES)).contains("fallback");
  }

  @Test
  void shouldCommitOnlyAfterAChainedAppendIsStored() {
    Producer invoices = get(app.log(INVOICES).producer(GROUP));
    pipeline.order(3, offset -> "key");
    pipeline.disk(INVOICES).hang();

    ConsumerFeed feed =
        pipeline.consume(
            STRICT,
            order ->
                request(NARROW, order.text())
                    .thenCompose(offset -> invoices.append(Message.ofText(order.text()))));
    soon(() -> feed.status().problem().contains("write to log invoices has no outcome"));

    assertThat(pipeline.committed()).isZero();
    pipeline.disk(INVOICES).resume();
    pipeline.awaitCommitted();
    assertThat(pipeline.texts(INVOICES)).isEqualTo(numbers(3));
  }

  @Test
  void shouldRedeliverWithoutAnAttemptIfAChainedWriteIsRejected() {
    pipeline.order(12, offset -> "key");

    pipeline.consume(
        STRICT,
        order ->
            request(INVOICES, order.text()).thenCompose(offset -> request(NARROW, order.text())));

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(NARROW)).isEqualTo(numbers(12));
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  @Test
  void shouldIgnoreForeignStagesAndRecoveredExceptions() {
    AtomicInteger calls = new AtomicInteger();
    pipeline.order(1, offset -> "key");

    pipeline.consume(
        STRICT,
        order -> {
          calls.incrementAndGet();
          CompletableFuture<Long> invoice = request(INVOICES, order.text());
          invoice.thenCompose(offset -> new CompletableFuture<>()).thenRunAsync(() -> {});
          invoice.thenRun(() -> LATER.execute(() -> request(AUDIT, "x").exceptionally(any -> -1L)));
          invoice.thenRun(ChainedWritesContractTest::fail).exceptionally(any -> null);
        });

    pipeline.awaitCommitted();
    assertThat(calls).hasValue(1);
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  private static void fail() {
    throw new UncheckedIOException(new IOException("the template service is down"));
  }

  /** Gives each handler one record, which must become a dead letter. */
  private void assertEachUsesAnAttempt(
      ConsumeOptions options, List<ConsumeHandler<String>> handlers) {
    pipeline.order(handlers.size(), offset -> "key " + offset);

    pipeline.consume(options, order -> handlers.get((int) order.offset()).handle(order.text()));

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(FAILED))
        .containsExactlyInAnyOrderElementsOf(numbers(handlers.size()));
  }

  /** Returns a chain whose write is stored, and which then waits for another service. */
  private CompletableFuture<Object> stuckBehindWrite(String id) {
    CompletableFuture<Long> write = request(INVOICES, id);
    write.join();
    return write.thenCompose(offset -> new CompletableFuture<>());
  }

  @Test
  void shouldUseAnAttemptForATimeoutOfAChainWhoseWritesAreStored() {
    assertEachUsesAnAttempt(
        STRICT,
        List.of(
            id -> stuckBehindWrite(id).get(1, MILLISECONDS),
            ConsumeHandler.awaiting(id -> stuckBehindWrite(id).orTimeout(1, MILLISECONDS))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldApplyTheHandlersTimeoutToACallback(boolean awaits) {
    Function<String, CompletableFuture<?>> hanging =
        id -> request(INVOICES, id).thenRunAsync(() -> {}, neverRun -> {});

    assertEachUsesAnAttempt(
        STRICT.withAttempts(2).withHandlerTimeout(Duration.ofMillis(100)),
        List.of(
            awaits
                ? ConsumeHandler.awaiting(hanging)
                : id -> {
                  var unused = hanging.apply(id);
                }));
  }

  @Test
  void shouldUseAnAttemptForACallbacksException() {
    Runnable failing = ChainedWritesContractTest::fail;
    assertEachUsesAnAttempt(
        STRICT,
        List.of(
            id -> request(INVOICES, id).thenRun(failing),
            id -> request(INVOICES, id).runAfterBoth(request(NARROW, id), failing),
            id ->
                request(INVOICES, id)
                    .thenRunAsync(
                        () -> {
                          throw new AssertionError();
                        })));
  }

  @Test
  void shouldUseAnAttemptIfACallbackIsSkippedOnAHealthyLog() {
    assertEachUsesAnAttempt(
        STRICT, List.of(id -> stuckBehindWrite(id).thenRun(() -> {}).cancel(true)));
  }

  @Test
  void shouldRedeliverWithoutAnAttemptIfACallbackAsksForIt() {
    AtomicInteger callbacks = new AtomicInteger();
    pipeline.order(1, offset -> "key");

    pipeline.consume(
        STRICT,
        order ->
            request(INVOICES, order.text())
                .thenRun(
                    () -> {
                      if (callbacks.incrementAndGet() == 1) {
                        throw new RetryLaterException("down", Duration.ZERO);
                      }
                    }));

    pipeline.awaitCommitted();
    assertThat(callbacks).hasValue(2);
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  /** Runs each chain in its own group while the first write hangs, and counts the handler calls. */
  private int runInOutage(List<Chain> chains) {
    AtomicInteger calls = new AtomicInteger();
    pipeline.order(1, offset -> "key");
    List<Producer> producers =
        numbers(chains.size()).stream().map(id -> get(app.log(INVOICES).producer(id))).toList();
    pipeline.disk(INVOICES).hang();
    List<ConsumerFeed> feeds = new ArrayList<>();
    for (Chain chain : chains) {
      String id = "" + feeds.size();
      // Unlike a request, a producer's append is not withdrawn when its future times out.
      Producer invoices = producers.get(feeds.size());
      ConsumeHandler<LogRecord> handler =
          order -> {
            CompletableFuture<?> first = invoices.append(Message.ofText(id));
            if (calls.incrementAndGet() > chains.size()) {
              first.join(); // A redelivery must not time out on a busy machine.
            }
            chain.accept(first, () -> request(NARROW, id));
          };
      feeds.add(app.log(Pipeline.ORDERS).consume("group-" + id, STRICT, handler));
    }
    feeds.forEach(feed -> soon(() -> feed.status().problem().contains("has no outcome")));
    pipeline.disk(INVOICES).resume();
    feeds.forEach(feed -> soon(() -> feed.status().handled() == 1));
    assertThat(pipeline.texts(FAILED)).isEmpty();
    return calls.get();
  }

  @Test
  void shouldRedeliverWithoutAnAttemptIfAnOutageSkipsACallback() {
    List<Chain> chains =
        List.of(
            (first, second) -> first.orTimeout(50, MILLISECONDS).thenRun(second::start),
            (first, second) -> first.thenRun(second::start).orTimeout(50, MILLISECONDS),
            (first, second) -> first.thenRun(second::start).cancel(true),
            (first, second) -> first.handle((offset, thrown) -> second.start()).cancel(true));

    runInOutage(chains);

    assertThat(pipeline.texts(NARROW)).containsExactlyInAnyOrderElementsOf(numbers(chains.size()));
  }

  @Test
  void shouldNotRedeliverAfterATimeoutThatIsRecoveredOrSkipsNothing() {
    List<Chain> chains =
        List.of(
            (first, second) -> first.orTimeout(50, MILLISECONDS),
            (first, second) -> first.exceptionally(any -> null).orTimeout(50, MILLISECONDS),
            (first, second) ->
                first.thenRun(second::start).completeOnTimeout(null, 50, MILLISECONDS),
            (first, second) ->
                first.thenRun(second::start).orTimeout(50, MILLISECONDS).exceptionally(any -> null),
            (first, second) ->
                first
                    .orTimeout(50, MILLISECONDS)
                    .thenRun(second::start)
                    .thenRun(() -> {})
                    .handleAsync((result, thrown) -> 0, LATER));

    assertThat(runInOutage(chains)).isEqualTo(chains.size());
  }

  @Test
  void shouldKeepFewerRecordsInFlightAfterAChainedWriteIsRejected() {
    int orders = 60;
    Producer audit = get(app.log(AUDIT).producer(GROUP));
    pipeline.order(orders, offset -> "key " + offset);

    pipeline.consume(
        STRICT,
        order ->
            audit
                .append(Message.ofText(order.text()))
                .thenCompose(offset -> request(NARROW, order.text())));

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(NARROW)).hasSize(orders);
    assertThat(pipeline.texts(AUDIT)).hasSizeLessThan(3 * orders);
  }

  @Test
  void shouldUseNoAttemptIfACallbackCannotWaitForCapacity() {
    Producer narrow = get(app.log(NARROW).producer(GROUP));
    pipeline.order(12, offset -> "key " + offset);

    pipeline.consume(
        STRICT,
        order ->
            request(INVOICES, order.text())
                .thenRun(
                    () -> {
                      try {
                        narrow.send(Message.ofText(order.text()));
                      } catch (InterruptedException e) {
                        throw new AssertionError(e);
                      }
                    }));

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(NARROW)).containsAll(numbers(12));
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  @Test
  void shouldReportACallbackThatHoldsTheSlice() {
    CompletableFuture<Runnable> queued = new CompletableFuture<>();
    pipeline.order(1, offset -> "key");

    ConsumerFeed feed =
        pipeline.consume(
            STRICT,
            order -> request(INVOICES, order.text()).thenRunAsync(() -> {}, queued::complete));
    soon(() -> feed.status().problem().contains("a callback of the handler's write"));

    get(queued).run();
    pipeline.awaitCommitted();
  }
}
