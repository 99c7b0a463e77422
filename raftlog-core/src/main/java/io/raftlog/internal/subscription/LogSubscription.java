package io.raftlog.internal.subscription;

import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.NoLeaderException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.SubscribeOptions;
import io.raftlog.internal.replica.memory.ReadBudget;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.shared.Buffers;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.Printable;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.Backoff;
import io.raftlog.internal.support.ReadSize;
import io.raftlog.internal.support.UnknownLogException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers a log's records to one subscriber, reading the next batch when the subscriber has
 * received the last one and has more demand. Any thread may call it, but only one thread at a time
 * runs the delivery loop, which is called having the <i>turn</i>. That thread owns the non-final
 * fields and signals the subscriber, so signals are serial.
 *
 * <p>An idle subscription holds no thread, only a read that waits for the log to grow.
 *
 * <p>Transient failures are retried after a backoff. An exception thrown by the subscriber ends
 * only this subscription.
 */
final class LogSubscription implements ProgressSubscription {
  private static final Logger LOG = LoggerFactory.getLogger(LogSubscription.class);

  /** How long one read waits for new records before it is reissued. */
  private static final Duration LONG_POLL = Duration.ofHours(1);

  /**
   * How long a new subscription may fail for lack of a leader before it logs a warning, because the
   * other members may still be starting.
   */
  private static final long STARTUP_NANOS = Duration.ofMinutes(1).toNanos();

  /** The delay before a failed read is retried. */
  private static final Backoff BACKOFF = Backoff.ofMillis(50, 1_600);

  /**
   * A subscriber that handles a batch within this time counts as prompt. Part of the node's memory
   * budget for reads is reserved for prompt subscribers.
   */
  private static final long PROMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long UNKNOWN = -1;

  /** The value of {@link #ending} after a cancellation, which is not signalled. */
  private static final Object CANCELLED = new Object();

  /** A future that the subscription waits for, and what to do with its result. */
  private record Awaited<T>(CompletableFuture<T> future, Consumer<T> then) {
    void handleResult() {
      then.accept(ModuleWaits.join(future));
    }
  }

  private final String name;
  private final long number;
  private final RecordSource source;
  private final SubscribeOptions options;
  private final ReadOptions allReads;
  private final Subscriptions subscriptions;
  private final DeliveryThreads threads;
  private final AtomicLong demand = new AtomicLong();

  /**
   * The failure to signal, or {@link #CANCELLED}; null while the subscription runs. A failure has
   * no wrapper, so that it can be recorded while the heap is full.
   */
  private final AtomicReference<@Nullable Object> ending = new AtomicReference<>();

  /**
   * The number of unhandled wake-ups. The thread that raises the count from 0 starts the delivery
   * loop.
   */
  private final AtomicInteger pendingWakeUps = new AtomicInteger();

  /** Null until the subscriber first asks for its progress. */
  private volatile @Nullable CatchUps catchUps;

  // Only the thread that has the turn uses the fields below.

  /** Null after the subscription has ended. */
  private Flow.@Nullable Subscriber<? super LogRecord> subscriber;

  /** Records that were read; those before index {@link #delivered} were delivered. */
  private List<LogRecord> buffer = List.of();

  /**
   * The reservation in the node's read budget for the buffered records, or for the read that will
   * refill the buffer.
   */
  private ReadLease lease = new ReadLease(ReadLease.Kind.SLOW);

  /** Whether the subscriber was prompt or slow with its last batch. */
  private ReadLease.Kind kind = ReadLease.Kind.SLOW;

  /** When the buffer was filled. */
  private long filledNanos;

  private final ReadSize readSize;
  private int delivered;
  private long nextOffset = UNKNOWN;
  private boolean hasRead;

  /** Whether a read has succeeded. Until then, the start offset may be beyond the log's end. */
  private boolean isOffsetValid;

  private @Nullable Awaited<?> awaited;

  /** Whether {@link #awaited} is a read that waits for a new record. */
  private boolean isLongPoll;

  /** The number of consecutive temporary failures. */
  private int failures;

  /** When the consecutive failures are logged; empty once they have been logged. */
  private OptionalLong warningDueNanos = OptionalLong.empty();

  private final RateLimit warnings = RateLimit.forWarnings();

  LogSubscription(
      String name,
      RecordSource source,
      SubscribeOptions options,
      Subscriptions subscriptions,
      Flow.Subscriber<? super LogRecord> subscriber) {
    this.name = name;
    this.source = source;
    this.options = options;
    this.allReads = readsOf(options.key());
    this.readSize = new ReadSize(options.bufferRecords());
    this.subscriptions = subscriptions;
    this.threads = subscriptions.threads();
    this.number = subscriptions.nextNumber();
    this.subscriber = subscriber;
  }

  private static ReadOptions readsOf(@Nullable ByteBuffer key) {
    return key == null ? ReadOptions.DEFAULT : ReadOptions.DEFAULT.withKey(Buffers.bytesOf(key));
  }

  /**
   * Starts the subscription. This method takes the first turn itself, so that nothing is signalled
   * before onSubscribe has returned (Reactive Streams §1.3).
   */
  void begin() {
    pendingWakeUps.set(1);
    subscriptions.add(number, this);
    Flow.Subscriber<? super LogRecord> target = subscriber;
    if (target != null) {
      fetch();
      call("onSubscribe", () -> target.onSubscribe(this));
    }
    if (pendingWakeUps.decrementAndGet() > 0 && !trySchedule()) {
      runDeliveryLoop();
    }
  }

  @Override
  public void request(long n) {
    if (n <= 0) {
      fail(new IllegalArgumentException("§3.9: request must be positive, but was %s".formatted(n)));
      return;
    }
    demand.accumulateAndGet(n, (a, b) -> a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b);
    wakeUp();
  }

  @Override
  public void cancel() {
    ending.compareAndSet(null, CANCELLED);
    if (pendingWakeUps.getAndIncrement() == 0) {
      // No thread is running the delivery loop, so clean up on this thread. That is safe, because
      // the subscriber is not called after a cancellation.
      runDeliveryLoop();
    }
  }

  @Override
  public void reportTo(CatchUps calls) {
    catchUps = calls;
    wakeUp();
  }

  /**
   * Ends the subscription and signals the failure to the subscriber, unless it has ended already.
   */
  void fail(Throwable cause) {
    ending.compareAndSet(null, cause);
    wakeUp();
  }

  private void wakeUp() {
    if (pendingWakeUps.getAndIncrement() == 0 && !trySchedule()) {
      runDeliveryLoop();
    }
  }

  /**
   * Passes the turn to a delivery thread. If memory runs out, the caller keeps the turn, and must
   * run the delivery loop, which then only signals that error.
   */
  private boolean trySchedule() {
    try {
      threads.execute(this::runDeliveryLoop);
      return true;
    } catch (OutOfMemoryError e) {
      ending.compareAndSet(null, e);
      return false;
    }
  }

  private void runDeliveryLoop() {
    int seen = pendingWakeUps.get();
    while (seen > 0) {
      deliveryStep();
      seen = pendingWakeUps.addAndGet(-seen);
      if (seen > 0 && threads.hasWaitingTasks() && trySchedule()) {
        return;
      }
    }
  }

  /** Delivers at most one batch, so that other subscribers get a thread. */
  private void deliveryStep() {
    Flow.Subscriber<? super LogRecord> target = subscriber;
    if (target == null) {
      return;
    }
    if (ending.get() == null) {
      try {
        handleResult();
        deliver(target);
        reportProgress();
        fetch();
      } catch (Throwable e) {
        ending.compareAndSet(null, e);
      }
    }
    Object over = ending.get();
    if (over != null) {
      try {
        release();
      } finally {
        if (over instanceof Throwable cause) {
          call("onError", () -> target.onError(cause));
        }
      }
    }
  }

  /** Handles the awaited result, if it has arrived. */
  private void handleResult() {
    Awaited<?> completed = awaited;
    if (completed == null || !completed.future().isDone()) {
      return;
    }
    awaited = null;
    try {
      completed.handleResult();
    } catch (CompletionException e) {
      failed(e.getCause() == null ? e : e.getCause());
    } catch (Throwable e) {
      failed(e);
    }
  }

  private void deliver(Flow.Subscriber<? super LogRecord> target) {
    while (delivered < buffer.size() && ending.get() == null) {
      long wanted = demand.get();
      if (wanted == 0) {
        return;
      }
      Throwable over = source.stopCause();
      if (over != null) {
        fail(over);
        return;
      }
      if (wanted != Long.MAX_VALUE) {
        demand.decrementAndGet();
      }
      LogRecord record = buffer.get(delivered++);
      call("onNext", () -> target.onNext(record));
    }
  }

  private void reportProgress() {
    CatchUps calls = catchUps;
    if (calls == null || delivered < buffer.size() || ending.get() != null) {
      return;
    }
    if (isOffsetValid) {
      calls.reached(nextOffset, threads::execute);
    }
    // A long poll does not return for internal records, or at the end of the log.
    if (awaited != null && isLongPoll && isShortOf(target()) && awaited.future().cancel(false)) {
      awaited = null;
    }
  }

  /** Whether another read must return before the subscriber is known to have reached a target. */
  private boolean isShortOf(long target) {
    return target >= 0 && (target > nextOffset || !isOffsetValid);
  }

  /** Returns the offset that the subscriber waits to reach, or -1. */
  private long target() {
    CatchUps calls = catchUps;
    return calls == null ? -1 : calls.target();
  }

  /** Reads the next batch, if the last one is delivered and the subscriber wants more. */
  private void fetch() {
    if (awaited != null || delivered < buffer.size() || ending.get() != null) {
      return;
    }
    if (delivered > 0) {
      long nanos = threads.timer().nowNanos() - filledNanos;
      kind = nanos < PROMPT_NANOS ? ReadLease.Kind.PROMPT : ReadLease.Kind.SLOW;
      if (source.isRemote() && options.bufferRecords() == SubscribeOptions.DEFAULT_BUFFER_RECORDS) {
        readSize.handled(delivered, nanos);
      }
    }
    buffer = List.of();
    delivered = 0;
    lease.release();
    try {
      if (nextOffset == UNKNOWN) {
        await(source.firstOffset(), first -> nextOffset = first);
      } else if (demand.get() > 0) {
        lease = new ReadLease(kind, this::waitsForMemory);
        ReadOptions next = readOptions();
        await(source.read(nextOffset, next, lease), this::arrived);
        isLongPoll = !next.waitFor().isZero();
      }
    } catch (Throwable e) {
      fail(e);
    }
  }

  /** Schedules a warning that subscribers are waiting for memory. Any thread may call this. */
  private void waitsForMemory(ReadBudget budget) {
    Runnable warn =
        () ->
            LOG.warn(
                "{} subscribers wait for memory, because slow or blocked subscribers hold the whole read budget: waiting={} heldBytes={} shareBytes={}. Find them in a thread dump, run fewer subscribers on this node, or increase the heap; the budget is an eighth of it",
                name,
                budget.waiting(),
                budget.heldBytes(),
                budget.capacityBytes());
    subscriptions.memoryShortage().begins(() -> budget.waiting() > 0, warn);
  }

  private ReadOptions readOptions() {
    ReadOptions next = allReads.withMaxRecords((int) Math.min(demand.get(), readSize.records()));
    long target = target();
    return isShortOf(target) ? next.withAtLeast(target) : next.withWaitFor(LONG_POLL);
  }

  private <T> void await(CompletableFuture<T> future, Consumer<T> then) {
    awaited = new Awaited<>(future, then);
    isLongPoll = false;
    var unused = future.whenComplete((value, thrown) -> wakeUp());
  }

  private void arrived(ReadResult result) {
    buffer = source.select(nextOffset, result);
    filledNanos = threads.timer().nowNanos();
    nextOffset = result.nextOffset();
    isOffsetValid = true;
    hasRead |= !result.records().isEmpty();
    failures = 0;
  }

  private void failed(Throwable cause) {
    if (cause instanceof OffsetTrimmedException trimmed) {
      skip(trimmed);
    } else if (Failure.of(cause).retry() == Failure.Retry.LATER
        && !(cause instanceof UnknownLogException)) {
      pause(cause);
    } else {
      fail(cause);
    }
  }

  private void skip(OffsetTrimmedException trimmed) {
    if (!hasRead && source.beginsAtEarliest()) {
      nextOffset = trimmed.startOffset();
      return;
    }
    long from = trimmed.requestedOffset();
    long to =
        switch (options.onTrimmed()) {
          case FAIL -> UNKNOWN;
          case EARLIEST -> trimmed.startOffset();
          case LATEST -> Math.max(trimmed.startOffset(), source.endOffset());
        };
    if (to == UNKNOWN) {
      fail(trimmed);
      return;
    }
    LOG.warn("{} subscription={} skips trimmed records: from={} to={}", name, number, from, to);
    nextOffset = to;
    call("the gap listener", () -> options.gapListener().skipped(from, to));
  }

  /** Waits before the next read, after a temporary failure. */
  private void pause(Throwable cause) {
    long delay = BACKOFF.delayNanos(failures);
    long now = threads.timer().nowNanos();
    if (failures++ == 0) {
      boolean mayBeStartup = cause instanceof NoLeaderException && !isOffsetValid;
      warningDueNanos = OptionalLong.of(now + (mayBeStartup ? STARTUP_NANOS : 0));
    }
    if (warningDueNanos.isPresent()
        && now - warningDueNanos.getAsLong() >= 0
        && warnings.isDue(now)) {
      warningDueNanos = OptionalLong.empty();
      LOG.warn(
          "{} subscription={} could not read, and will retry: {}",
          name,
          number,
          Printable.of(cause.getMessage()));
    }
    CompletableFuture<Void> over = new CompletableFuture<>();
    await(over, nothing -> {});
    threads.timer().execute(() -> over.complete(null), delay);
  }

  /**
   * Calls the application. If the call throws, only this subscription ends (Reactive Streams
   * §2.13).
   */
  private void call(String what, Runnable signal) {
    try {
      signal.run();
    } catch (Throwable e) {
      ending.compareAndSet(null, CANCELLED);
      LOG.error("{} subscription={} has ended: exception from {}", name, number, what, e);
    }
  }

  /** Drops all references, including that to the subscriber (Reactive Streams §3.13). */
  private void release() {
    subscriber = null;
    buffer = List.of();
    lease.release();
    Awaited<?> abandoned = awaited;
    awaited = null;
    if (abandoned != null) {
      abandoned.future().cancel(false);
    }
    subscriptions.remove(number);
  }
}
