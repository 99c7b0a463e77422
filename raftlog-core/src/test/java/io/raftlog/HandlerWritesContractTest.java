package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.Pipeline.AUDIT;
import static io.raftlog.Pipeline.FAILED;
import static io.raftlog.Pipeline.GROUP;
import static io.raftlog.Pipeline.INVOICES;
import static io.raftlog.Pipeline.NARROW;
import static io.raftlog.Pipeline.ORDERS;
import static io.raftlog.Pipeline.numbers;
import static io.raftlog.TestCluster.get;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.shared.writes.RequestSender;
import io.raftlog.internal.shared.writes.WriteOrder;
import io.raftlog.internal.shared.writes.Writes;
import io.raftlog.internal.support.AppendGate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A record is committed only when the writes that its handler has begun are stored. */
@SuppressWarnings("FutureReturnValueIgnored") // The consumer waits for its handler's writes.
class HandlerWritesContractTest {
  /** One attempt, so that any failure which uses an attempt shows as a dead letter. */
  private static final ConsumeOptions STRICT =
      ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters(FAILED);

  private final Pipeline pipeline = new Pipeline();
  private final RaftLogs app = pipeline.app;
  private final AtomicInteger calls = new AtomicInteger();

  @AfterEach
  void close() {
    pipeline.close();
  }

  private CompletableFuture<Long> request(String log, LogRecord order) {
    return app.events(log)
        .appendRequest(order.text(), Message.ofText(order.text()).withTextKey(order.keyText()));
  }

  private Producer producer(String log) {
    return get(app.log(log).producer(GROUP));
  }

  private static void awaitProblem(ConsumerFeed feed, String text) {
    soon(() -> feed.status().problem().contains(text));
  }

  @Test
  void shouldKeepManyWritesInFlightAndCommitOnlyAfterThem() {
    Producer invoices = producer(INVOICES);
    pipeline.order(100, offset -> "one key");
    pipeline.disk(INVOICES).hang();

    ConsumerFeed feed =
        pipeline.consume(
            STRICT.withHandlerTimeout(Duration.ofMillis(500)),
            order -> {
              var unused = invoices.send(Message.ofText(order.text()));
              calls.incrementAndGet();
            });
    awaitProblem(feed, "write to log invoices has no outcome");

    assertThat(calls).hasValue(100);
    assertThat(pipeline.committed()).isZero();
    pipeline.disk(INVOICES).resume();
    pipeline.awaitCommitted();
    assertThat(pipeline.texts(INVOICES)).isEqualTo(numbers(100));
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  @Test
  void shouldWaitForCapacityInsteadOfFailingTheCall() {
    pipeline.order(24, offset -> "key " + offset);

    pipeline.consume(
        STRICT.withSlices(2),
        order -> {
          var unused = request(NARROW, order);
          calls.incrementAndGet();
        });

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(NARROW)).containsExactlyInAnyOrderElementsOf(numbers(24));
    assertThat(calls).hasValue(24);
  }

  @Test
  void shouldKeepTheRequestsOfOneSliceInFlightAndInOrder() {
    get(app.events(INVOICES).appendRequest("ready", Message.ofText("ready")));
    pipeline.order(100, offset -> "one key");
    pipeline.disk(INVOICES).hang();

    pipeline.consume(
        STRICT,
        order -> {
          var unused = request(INVOICES, order);
          calls.incrementAndGet();
        });

    soon(() -> calls.get() == 100);
    assertThat(pipeline.committed()).isZero();
    pipeline.disk(INVOICES).resume();
    pipeline.awaitCommitted();
    assertThat(pipeline.texts(INVOICES).subList(1, 101)).isEqualTo(numbers(100));
    assertThat(calls).hasValue(100);
  }

  @Test
  void shouldNotSendARequestWhoseEarlierRequestFailsWhileItWaitsForCapacity() {
    get(app.events(INVOICES).appendRequest("0", Message.ofText("other").withTextKey("key")));
    pipeline.order(1, offset -> "key");
    Message later = Message.ofText("later").withTextKey("key");
    RequestSender sender = (RequestSender) app.events(INVOICES);
    AppendGate gate = ((NodeLog) app.log(INVOICES)).gate();

    ConsumerFeed feed =
        pipeline.consume(
            ConsumeOptions.DEFAULT,
            order -> {
              CompletableFuture<Void> begun = new CompletableFuture<>();
              gate.holdUntil(begun);
              CompletableFuture<Long> reused = request(INVOICES, order);
              Writes.of(app.log(INVOICES))
                  .<Long>startWithdrawable(
                      WriteOrder.ofRequest(later.key()),
                      (write, caller) -> {
                        begun.complete(null);
                        soon(reused::isDone);
                        return sender.sendRequest("later", later, write, caller);
                      });
            });

    awaitProblem(feed, SequenceReusedException.class.getName());
    assertThat(pipeline.texts(INVOICES)).containsExactly("other");
  }

  @Test
  void shouldSendTheRequestsBehindAReusedIdOnlyOnceTheHandlerHasRecovered() {
    get(app.events(INVOICES).appendRequest("7", Message.ofText("other").withTextKey("key")));
    pipeline.order(20, offset -> "key");

    pipeline.consume(
        STRICT,
        order -> {
          var unused = request(INVOICES, order).exceptionally(reused -> -1L);
        });

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(INVOICES).subList(1, 20))
        .isEqualTo(numbers(20).stream().filter(text -> !text.equals("7")).toList());
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  @Test
  void shouldNotSendABatchsLaterRequestOfAKeyWhoseEarlierRequestHasFailed() {
    get(app.events(INVOICES).appendRequest("1", Message.ofText("other").withTextKey("key")));
    pipeline.order(4, offset -> "key");

    ConsumerFeed feed =
        app.log(ORDERS)
            .consumeBatches(
                GROUP,
                ConsumeOptions.DEFAULT,
                batch -> batch.forEach(order -> request(INVOICES, order)));

    awaitProblem(feed, SequenceReusedException.class.getName());
    assertThat(feed.status().blockedOffset()).hasValue(1);
    assertThat(pipeline.texts(INVOICES)).containsExactly("other", "0");
    soon(() -> pipeline.committed() == 1);
    get(app.log(ORDERS).skip(GROUP, 1));
    pipeline.awaitCommitted();
    assertThat(pipeline.texts(INVOICES)).containsExactly("other", "0", "2", "3");
  }

  @Test
  void shouldSendTheLaterRequestsOfAKeyIfTheHandlerRecoversAfterItHasStartedThem() {
    get(app.events(INVOICES).appendRequest("1", Message.ofText("other").withTextKey("key")));
    pipeline.order(4, offset -> "key");

    app.log(ORDERS)
        .consumeBatches(
            GROUP,
            STRICT,
            batch ->
                batch.stream()
                    .map(order -> request(INVOICES, order))
                    .toList()
                    .forEach(
                        write -> {
                          var unused = catchThrowable(write::join);
                        }));

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(INVOICES)).containsExactly("other", "0", "2", "3");
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  @Test
  void shouldKeepTheOrderOfABatchsResultsThatHaveKeysOfTheirOwn() {
    get(app.events(INVOICES).appendRequest("1", Message.ofText("other").withTextKey("invoice 1")));
    pipeline.order(4, offset -> "customer");
    Events invoices = app.events(INVOICES);

    ConsumerFeed feed =
        app.log(ORDERS)
            .consumeBatches(
                GROUP,
                ConsumeOptions.DEFAULT,
                batch -> {
                  for (LogRecord order : batch) {
                    String id = order.text();
                    invoices.appendRequest(id, Message.ofText(id).withTextKey("invoice " + id));
                  }
                });

    awaitProblem(feed, SequenceReusedException.class.getName());
    assertThat(pipeline.texts(INVOICES)).containsExactly("other", "0");
  }

  @Test
  void shouldKeepTheOrderOfABatchWhoseHandlerReplacesItsFencedProducer() {
    AtomicReference<Producer> current = new AtomicReference<>(producer(INVOICES));
    get(pipeline.node.log(INVOICES).producer(GROUP));
    pipeline.order(3, offset -> "key");

    app.log(ORDERS)
        .consumeBatches(
            GROUP,
            STRICT,
            batch -> {
              for (LogRecord order : batch) {
                CompletableFuture<?> sent = current.get().send(Message.ofText(order.text()));
                if (calls.getAndIncrement() == 0) {
                  soon(sent::isDone);
                  current.set(producer(INVOICES));
                }
              }
            });

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(INVOICES)).isEqualTo(numbers(3));
  }

  @Test
  void shouldKeepTheOrderOfAppendsThatAProducerRejects() {
    Producer narrow = producer(NARROW);
    pipeline.order(12, offset -> "key");

    app.log(ORDERS)
        .consumeBatches(
            GROUP,
            STRICT.withMaxBatch(3),
            batch -> batch.forEach(order -> narrow.append(Message.ofText(order.text()))));

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(NARROW).stream().distinct()).isEqualTo(numbers(12));
    get(narrow.flush());
  }

  @Test
  void shouldSplitABatchWhoseAppendsExceedTheCapacity() {
    Producer narrow = producer(NARROW);
    pipeline.order(12, offset -> "key");

    app.log(ORDERS)
        .consumeBatches(
            GROUP,
            STRICT,
            batch -> {
              pipeline.disk(NARROW).hang();
              batch.forEach(order -> narrow.append(Message.ofText(order.text())));
              pipeline.disk(NARROW).resume();
            });

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(NARROW).stream().distinct()).isEqualTo(numbers(12));
  }

  @Test
  void shouldNotLetAnAppendOvertakeARejectionThatWasOnlyLogged() {
    Producer narrow = producer(NARROW);
    pipeline.order(6, offset -> "key");
    pipeline.disk(NARROW).hang();

    app.log(ORDERS)
        .consumeBatches(
            GROUP,
            STRICT,
            batch -> {
              for (LogRecord order : batch) {
                if (order.offset() == 5) {
                  // The log has rejected the fifth append, and now regains its capacity.
                  pipeline.disk(NARROW).resume();
                  get(narrow.flush());
                }
                narrow.append(Message.ofText(order.text())).whenComplete((stored, thrown) -> {});
              }
            });

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(NARROW).stream().distinct()).isEqualTo(numbers(6));
  }

  @Test
  void shouldSendOnlyTheRecordWhoseResultIsAtFaultToTheDeadLetterLog() {
    get(app.events(INVOICES).appendRequest("3", Message.ofText("other").withTextKey("key 3")));
    pipeline.order(10, offset -> "key " + offset);

    pipeline.consume(STRICT.withSlices(2), order -> request(INVOICES, order));

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(FAILED)).containsExactly("3");
    assertThat(pipeline.texts(INVOICES)).hasSize(10).doesNotHaveDuplicates();
  }

  @Test
  void shouldUseNoAttemptWhenTheProducerIsFenced() {
    Producer fenced = producer(INVOICES);
    var unused = get(pipeline.node.log(INVOICES).producer(GROUP));
    pipeline.order(20, offset -> "key " + offset);

    ConsumerFeed old = pipeline.consume(STRICT, order -> fenced.send(Message.ofText(order.text())));
    soon(() -> old.status().problemKind() == ProblemKind.INSTANCE);
    assertThat(pipeline.committed()).isZero();
    Producer successor = producer(INVOICES);
    pipeline.consume(STRICT, order -> successor.send(Message.ofText(order.text())));

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(INVOICES)).isEqualTo(numbers(20));
    assertThat(pipeline.texts(FAILED)).isEmpty();
    fenced.close();
  }

  @Test
  void shouldCommitAfterTheHandlerHasRecovered() {
    List<Consumer<CompletableFuture<Long>>> recoveries =
        List.of(
            write -> write.exceptionally(thrown -> 0L),
            write -> write.thenApply(offset -> offset).handle((offset, thrown) -> 0L),
            write ->
                write.exceptionallyAsync(
                    thrown -> 0L, CompletableFuture.delayedExecutor(50, MILLISECONDS)),
            write -> write.exceptionallyCompose(thrown -> CompletableFuture.completedFuture(0L)),
            write -> {
              try {
                write.join();
              } catch (CompletionException e) {
                assertThat(e).hasCauseInstanceOf(UnsupportedOperationException.class);
              }
            });
    pipeline.order(recoveries.size(), offset -> "key");

    pipeline.consume(
        STRICT,
        order -> {
          recoveries.get((int) order.offset()).accept(request(AUDIT, order));
          calls.incrementAndGet();
        });

    pipeline.awaitCommitted();
    assertThat(calls).hasValue(recoveries.size());
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  @Test
  void shouldRedeliverWithoutAnAttemptUnlessTheHandlerHasRecovered() {
    List<Consumer<CompletableFuture<Long>>> others =
        List.of(
            write -> write.whenComplete((offset, thrown) -> {}),
            write -> write.join(),
            write ->
                write.exceptionally(
                    thrown -> {
                      throw new IllegalStateException(thrown);
                    }));
    pipeline.order(1, offset -> "key");

    pipeline.consume(
        STRICT,
        order -> {
          int call = calls.getAndIncrement();
          assertThat(ConsumeHandler.attempt()).isOne();
          if (call < others.size()) {
            others.get(call).accept(request(AUDIT, order));
          }
        });

    pipeline.awaitCommitted();
    assertThat(calls).hasValue(others.size() + 1);
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  @Test
  void shouldUseNoAttemptForALongWait() {
    Producer invoices = producer(INVOICES);
    pipeline.order(2, offset -> "key " + offset);
    pipeline.disk(INVOICES).hang();

    ConsumerFeed feed =
        pipeline.consume(
            STRICT.withHandlerTimeout(Duration.ofMillis(500)),
            order -> {
              CompletableFuture<?> sent = invoices.send(Message.ofText(order.text()));
              var unused = calls.getAndIncrement() == 0 ? sent.get(1, MILLISECONDS) : sent.join();
            });
    awaitProblem(feed, "log invoices");
    assertThat(calls).hasValue(1);
    pipeline.disk(INVOICES).resume();

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(INVOICES)).containsExactly("0", "0", "1");
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  @Test
  void shouldUseAnAttemptForAnotherServicesTimeoutThatTheHandlerReports() {
    Producer audit = producer(AUDIT);
    pipeline.order(1, offset -> "key");

    pipeline.consume(
        STRICT,
        order -> {
          var unused = audit.send(Message.ofText("the warehouse is slow"));
          throw new TimeoutException();
        });

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(FAILED)).containsExactly("0");
  }

  @Test
  void shouldUseNoAttemptIfAnUnseenShortWaitTimesOutDuringAnOutage() {
    Producer invoices = producer(INVOICES);
    pipeline.order(1, offset -> "key");
    pipeline.disk(INVOICES).hang();

    ConsumerFeed feed =
        pipeline.consume(
            STRICT,
            order -> {
              CompletableFuture<?> sent = invoices.send(Message.ofText(order.text()));
              if (calls.getAndIncrement() == 0) {
                CompletableFuture.allOf(sent).get(1, MILLISECONDS);
              }
            });
    awaitProblem(feed, "log invoices");
    pipeline.disk(INVOICES).resume();

    pipeline.awaitCommitted();
    assertThat(pipeline.texts(FAILED)).isEmpty();
  }

  @Test
  void shouldTimeOutOnlyTheHandlersOwnCode() {
    Producer invoices = producer(INVOICES);
    CountDownLatch stored = new CountDownLatch(1);
    pipeline.order(1, offset -> "key");
    pipeline.disk(INVOICES).hang();

    ConsumerFeed feed =
        pipeline.consume(
            STRICT.withHandlerTimeout(Duration.ofMillis(500)),
            order -> {
              invoices.send(Message.ofText(order.text())).get();
              stored.countDown();
              new CountDownLatch(1).await();
            });
    awaitProblem(feed, "log invoices");
    pipeline.disk(INVOICES).resume();

    pipeline.awaitCommitted();
    assertThat(stored.getCount()).isZero();
    assertThat(pipeline.texts(FAILED)).containsExactly("0");
  }

  @Test
  void shouldNotCommitTheRecordsOfCallsThatFindTheirProducerClosed() throws Exception {
    Producer invoices = producer(INVOICES);
    CountDownLatch running = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    pipeline.order(1, offset -> "key");
    ConsumerFeed feed =
        pipeline.consume(
            STRICT,
            order -> {
              running.countDown();
              closed.await();
              var unused = invoices.append(Message.ofText(order.text()));
            });
    running.await();

    feed.close();
    invoices.close();
    closed.countDown();
    get(feed.stopped());

    assertThat(pipeline.committed()).isZero();
    assertThat(pipeline.texts(FAILED)).isEmpty();
    app.close();
  }
}
