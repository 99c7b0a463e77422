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

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write that a callback of a handler's write begins belongs to the same call. */
@Tag("slow")
@SuppressWarnings("FutureReturnValueIgnored") // The consumer waits for its handler's writes.
class ChainedWritesContractTest {
  /** Continues the first write with a second write. */
  private interface Chain extends BiConsumer<CompletableFuture<Long>, Append> {}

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
  void shouldIgnoreForeignStagesAndTheApplicationsOwnExceptions() {
    AtomicInteger calls = new AtomicInteger();
    pipeline.order(1, offset -> "key");

    pipeline.consume(
        STRICT,
        order -> {
          calls.incrementAndGet();
          CompletableFuture<Long> invoice = request(INVOICES, order.text());
          invoice.thenCompose(offset -> new CompletableFuture<>()).thenRunAsync(() -> {});
          invoice.thenRun(() -> LATER.execute(() -> request(AUDIT, "x").exceptionally(any -> -1L)));
          invoice.thenRun(() -> List.of().iterator().next());
        });

    pipeline.awaitCommitted();
    assertThat(calls).hasValue(1);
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
