package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.Pipeline.AUDIT;
import static io.raftlog.Pipeline.INVOICES;
import static io.raftlog.Pipeline.NARROW;
import static io.raftlog.TestCluster.get;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A close waits for every kind of write, and throws if an unchecked record may be lost. */
@Tag("slow")
class PendingWritesContractTest {
  private static final Message RECORD = Message.ofText("record");

  private final Pipeline pipeline = new Pipeline();
  private final RaftLogs app = pipeline.app;

  @AfterEach
  void close() {
    pipeline.close();
  }

  private static Named<Function<RaftLogs, CompletableFuture<?>>> write(
      String name, Function<RaftLogs, CompletableFuture<?>> call) {
    return Named.of(name, call);
  }

  static Stream<Named<Function<RaftLogs, CompletableFuture<?>>>> failingWrites() {
    return Stream.of(
        write("explicit sequence", logs -> logs.log(INVOICES).append("gap", 7, RECORD)),
        write("request", logs -> logs.events(AUDIT).appendRequest("id", RECORD)),
        write("conditional append", logs -> logs.events(AUDIT).append("key", 0, List.of(RECORD))),
        write(
            "producer",
            logs -> {
              Producer fenced = get(logs.log(INVOICES).producer("twice"));
              var unused = get(logs.log(INVOICES).producer("twice"));
              return fenced.append(RECORD);
            }));
  }

  @ParameterizedTest
  @MethodSource("failingWrites")
  void shouldThrowForAnUncheckedFailure(Function<RaftLogs, CompletableFuture<?>> call) {
    CompletableFuture<?> write = call.apply(app);
    soon(write::isDone);

    assertThatThrownBy(app::close)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("1 appends have failed");
  }

  @ParameterizedTest
  @MethodSource("failingWrites")
  void shouldNotThrowForACheckedFailure(Function<RaftLogs, CompletableFuture<?>> call) {
    assertThat(ElasticCluster.thrown(call.apply(app))).isNotNull();

    app.close();
  }

  @Test
  void shouldRunTheRemainingCallbacksBeforeTheCloseThrows() {
    var unchecked = app.events(AUDIT).appendRequest("id", RECORD);
    soon(unchecked::isDone);
    CompletableFuture<?> slowCallback =
        app.log(AUDIT)
            .read(0, ReadOptions.DEFAULT.withWaitFor(Duration.ofHours(1)))
            .handle(
                (result, thrown) ->
                    new CompletableFuture<>().completeOnTimeout(0, 300, MILLISECONDS).join());

    assertThatThrownBy(app::close).isInstanceOf(IllegalStateException.class);

    assertThat(slowCallback).isDone();
  }

  @Test
  void shouldWaitForWritesWhoseFailuresACallbackLogs() {
    Producer producer = get(app.log(INVOICES).producer("p"));
    pipeline.disk(INVOICES).hang();
    List<CompletableFuture<?>> writes =
        Stream.of(
                producer.append(RECORD),
                app.log(INVOICES).append("explicit", 0, RECORD),
                app.events(INVOICES).appendRequest("id", RECORD))
            .<CompletableFuture<?>>map(write -> write.whenComplete((result, thrown) -> {}))
            .toList();

    CompletableFuture<Void> closed =
        CompletableFuture.runAsync(app::close, task -> new Thread(task).start());
    // The close rejects new writes only while it waits for the earlier ones.
    soon(
        () ->
            app.log(AUDIT).append("probe", 0, RECORD).handle((result, thrown) -> thrown).join()
                instanceof NodeClosedException);
    pipeline.disk(INVOICES).resume();

    get(closed);
    writes.forEach(TestCluster::get);
  }

  @Test
  void shouldNotThrowForThreadsThatCheckTheirAppendsDuringTheClose() {
    AtomicBoolean isClosed = new AtomicBoolean();
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      RaftLog log = app.log(INVOICES);
      String id = "thread " + i;
      Runnable appends =
          () -> {
            while (!isClosed.get()) {
              var unused = ElasticCluster.thrown(log.append(id, 7, RECORD));
            }
          };
      threads.add(CompletableFuture.runAsync(appends, task -> new Thread(task).start()));
    }

    try {
      app.close();
    } finally {
      isClosed.set(true);
    }

    threads.forEach(TestCluster::get);
  }

  @Test
  void shouldThrowFromSendOnceTheProducerHasStopped() {
    Producer fenced = get(app.log(INVOICES).producer("p"));
    var unused = get(app.log(INVOICES).producer("p"));
    TestCluster.failure(fenced.append(RECORD), ProducerFencedException.class);

    assertThatThrownBy(() -> fenced.send(RECORD)).isInstanceOf(ProducerFencedException.class);

    TestCluster.failure(fenced.flush(), ProducerFencedException.class);
    app.close();
  }

  @Test
  void shouldNotFailAFlushForARejectionThatIsRetried() throws Exception {
    Producer producer = get(app.log(NARROW).producer("p"));
    pipeline.disk(NARROW).hang();
    for (int i = 0; i < 4; i++) {
      var unused = producer.send(RECORD);
    }
    List<CompletableFuture<Void>> flushes = new ArrayList<>();

    var unused =
        producer.whenRoom(
            () -> {
              CompletableFuture<AppendResult> attempt = producer.append(RECORD);
              // Another thread may flush at this moment.
              flushes.add(producer.flush());
              pipeline.disk(NARROW).resume();
              soon(flushes.get(0)::isDone);
              return attempt;
            });

    assertThat(flushes).hasSizeGreaterThan(1);
    flushes.forEach(TestCluster::get);
  }
}
