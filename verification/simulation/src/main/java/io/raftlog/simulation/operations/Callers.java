package io.raftlog.simulation.operations;

import static io.raftlog.simulation.operations.Zones.EVENTS;
import static io.raftlog.simulation.operations.Zones.ORDERS;
import static io.raftlog.simulation.operations.Zones.TABLE;

import io.raftlog.ConsumeOptions;
import io.raftlog.Decider;
import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.Subscription;
import io.raftlog.table.internal.Command;
import io.raftlog.table.internal.TableCalls;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;

/**
 * The application code of each kind of caller, written as the manual advises. A caller turns a
 * request's number into a future that completes when the request is done. Owned by the run's
 * thread.
 */
final class Callers {
  private static final int PAYLOAD_BYTES = 200;

  /** The number of threads that call a decider. */
  private static final int THREADS = 200;

  private static final long BACKOFF_NANOS = 100 * Site.MILLI;
  private static final ConsumeOptions GROUP = ConsumeOptions.DEFAULT.withSlices(4).withThreads(4);

  enum Kind {
    PRODUCER(ORDERS),
    COMMAND(TABLE),
    COMMAND_WITHOUT_ID(TABLE),
    TABLE_CHANGE(TABLE),
    QUERY(TABLE),
    EXPLICIT_SEQUENCES(ORDERS),
    REQUEST(EVENTS),
    CONDITIONAL_APPEND(EVENTS),
    DECISION(EVENTS),
    READ(ORDERS),
    SUBSCRIPTION(ORDERS),
    CONSUMER_GROUP(ORDERS);

    /** The log that receives the load. */
    final String log;

    Kind(String log) {
      this.log = log;
    }
  }

  private final Zones zones;
  private final Instance caller;
  private final Kind kind;
  private final RaftLog log;

  /** The requests whose records a subscriber or consumer has yet to handle. */
  private final Map<Integer, CompletableFuture<Void>> unhandled = new HashMap<>();

  Callers(Zones zones, Instance caller, Kind kind) {
    this.zones = zones;
    this.caller = caller;
    this.kind = kind;
    this.log = caller.log(kind.log);
  }

  /** Opens what the caller needs, and returns the function that starts a request. */
  IntFunction<CompletableFuture<?>> prepare() {
    if (kind.log.equals(TABLE)) {
      keepTablesRunning();
    }
    IntFunction<CompletableFuture<?>> call = create();
    // Leave time for state machines to start, and for consumers to get their slices.
    zones.script.sleep(3 * Site.SECOND);
    return call;
  }

  private IntFunction<CompletableFuture<?>> create() {
    TableCalls table =
        new TableCalls(
            () -> caller.commands(TABLE),
            caller::nowNanos,
            retry -> zones.world.queue.after(BACKOFF_NANOS, retry));
    return switch (kind) {
      case PRODUCER -> producerOn(log);
      case COMMAND -> retrying(n -> caller.commands(TABLE).submit(id(n), put(n).encode()));
      case COMMAND_WITHOUT_ID -> retrying(this::submitAtMostOnce);
      case TABLE_CHANGE -> retrying(n -> table.change(id(n), put(n)));
      case QUERY -> retrying(n -> table.get("key", TableCalls.LINEARIZABLE));
      case EXPLICIT_SEQUENCES -> new SequenceWriter()::append;
      case REQUEST ->
          retrying(
              n ->
                  caller.events(EVENTS).appendRequest(id(n), event(n).withTextKey("key" + n % 50)));
      case CONDITIONAL_APPEND ->
          retrying(n -> caller.events(EVENTS).append(id(n), "key" + n, 0, List.of(event(n))));
      case DECISION -> oneAtATimePerThread(retrying(decisions()));
      case READ -> {
        zones.await(log.append("writer", 0, payload(0)));
        yield retrying(n -> log.read(0, TableCalls.LINEARIZABLE));
      }
      case SUBSCRIPTION -> {
        Subscription subscription = zones.await(log.subscription("subscriber"));
        var unused = log.subscribe(StartAt.earliest(), record -> commit(subscription, record));
        yield recordsToHandle();
      }
      case CONSUMER_GROUP -> {
        var unused = log.consume("group", GROUP, this::handle);
        yield recordsToHandle();
      }
    };
  }

  /** Starts the state machine again after a member's restart, as its application would. */
  private void keepTablesRunning() {
    zones.startTables();
    zones.world.queue.after(100 * Site.MILLI, () -> zones.world.watch(this::keepTablesRunning));
  }

  private IntFunction<CompletableFuture<?>> retrying(IntFunction<CompletableFuture<?>> call) {
    return request -> OpenLoad.retry(zones, () -> call.apply(request));
  }

  /** Starts each request only when the previous request of its thread is done. */
  private static IntFunction<CompletableFuture<?>> oneAtATimePerThread(
      IntFunction<CompletableFuture<?>> call) {
    Map<Integer, CompletableFuture<?>> last = new HashMap<>();
    return request -> {
      CompletableFuture<?> previous = last.get(request % THREADS);
      CompletableFuture<?> next =
          previous == null ? call.apply(request) : previous.thenCompose(any -> call.apply(request));
      last.put(request % THREADS, next);
      return next;
    };
  }

  /** Retries only the appends that are rejected for backpressure; the producer retries the rest. */
  IntFunction<CompletableFuture<?>> producerOn(RaftLog target) {
    Producer producer = zones.await(target.producer("producer"));
    return retrying(request -> producer.append(payload(request)));
  }

  /** Gives up after an unknown outcome, because a retry could apply the command twice. */
  private CompletableFuture<?> submitAtMostOnce(int request) {
    return caller
        .commands(TABLE)
        .submit(put(request).encode())
        .exceptionallyCompose(
            thrown ->
                Failure.of(thrown).effect() == Failure.Effect.NONE
                    ? CompletableFuture.failedFuture(thrown)
                    : CompletableFuture.completedFuture(null));
  }

  /** Gives each key two events, because a decision reads its key's whole history. */
  private IntFunction<CompletableFuture<?>> decisions() {
    Decider<Long> decider = Zones.counter(caller);
    Map<Integer, Executor> threads = new HashMap<>();
    return request -> {
      String key = "key" + request / 2;
      return Zones.callOn(
          threads.computeIfAbsent(
              request % THREADS, any -> caller.runtime().newThread()::inBackground),
          () -> decider.decide(id(request), key, "", count -> List.of(event(request))));
    };
  }

  /** Appends each request's record on another client. The request is done when it is handled. */
  private IntFunction<CompletableFuture<?>> recordsToHandle() {
    IntFunction<CompletableFuture<?>> source = producerOn(zones.clientOf(2, 0, 1).log(ORDERS));
    return request -> {
      CompletableFuture<Void> handled = new CompletableFuture<>();
      unhandled.put(request, handled);
      return source.apply(request).thenCompose(appended -> handled);
    };
  }

  private void commit(Subscription subscription, LogRecord record) {
    var unused =
        OpenLoad.retry(
                zones,
                () -> subscription.commit(Math.max(record.offset() + 1, subscription.position())))
            .thenRun(() -> handle(record));
  }

  private void handle(LogRecord record) {
    CompletableFuture<Void> handled = unhandled.remove(record.payload().duplicate().getInt());
    if (handled != null) {
      handled.complete(null);
    }
  }

  /**
   * Appends with explicit sequence numbers, without waiting for each. After a failure, waits until
   * all calls have completed, and then retries in order.
   */
  private final class SequenceWriter {
    private final TreeMap<Integer, CompletableFuture<Void>> unsent = new TreeMap<>();
    private int inFlight;
    private boolean hasFailed;

    CompletableFuture<Void> append(int sequence) {
      CompletableFuture<Void> appended = new CompletableFuture<>();
      unsent.put(sequence, appended);
      sendUnsent();
      return appended;
    }

    private void sendUnsent() {
      while (!hasFailed && !unsent.isEmpty()) {
        int sequence = unsent.firstKey();
        CompletableFuture<Void> appended = Objects.requireNonNull(unsent.remove(sequence));
        inFlight++;
        var unused =
            log.append("writer", sequence, payload(sequence))
                .whenComplete((result, thrown) -> onOutcome(sequence, appended, thrown == null));
      }
    }

    private void onOutcome(int sequence, CompletableFuture<Void> appended, boolean hasSucceeded) {
      inFlight--;
      if (hasSucceeded) {
        appended.complete(null);
      } else {
        unsent.put(sequence, appended);
        hasFailed = true;
      }
      if (hasFailed && inFlight == 0) {
        zones.world.queue.after(BACKOFF_NANOS, this::resume);
      }
    }

    private void resume() {
      hasFailed = false;
      sendUnsent();
    }
  }

  private static String id(int request) {
    return "r" + request;
  }

  private static Command.Change put(int request) {
    return Command.put("key", Command.ANY_VERSION, payload(request));
  }

  private static Message event(int request) {
    return Message.of(payload(request));
  }

  /** Returns a payload that begins with the request's number. */
  private static byte[] payload(int request) {
    return ByteBuffer.wrap(Zones.noise(request, PAYLOAD_BYTES)).putInt(request).array();
  }
}
