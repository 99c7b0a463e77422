package io.raftlog.internal.consumer.writes;

import io.raftlog.BackpressureException;
import io.raftlog.LogRecord;
import io.raftlog.RetryLaterException;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.shared.Causes;
import io.raftlog.internal.shared.writes.HandlerScope;
import io.raftlog.internal.shared.writes.WriteOrder;
import io.raftlog.internal.shared.writes.WriteOwner;
import io.raftlog.internal.subscription.DeliveryThreads;
import io.raftlog.internal.support.TaskTimer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes that the handler calls of one {@code Delivery} have begun, numbered from 0 in their
 * order. A chained write shares the number of the write whose callback has begun it.
 *
 * <p>A write is <i>pending</i> until it has an outcome and has run its callbacks, and after a
 * failure until the stages that may recover from it have completed. {@link ResultOrder} decides
 * which writes must wait. Thread-safe.
 */
public final class HandlerWrites extends HandlerScope {
  /**
   * Orders the entries by their number, and the entries of one number by their age.
   *
   * @param chained 0 for an entry of the handler's thread, and otherwise a count from 1
   */
  private record Place(long number, long chained) implements Comparable<Place> {
    static Place first(long number) {
      return new Place(number, 0);
    }

    @Override
    public int compareTo(Place other) {
      return number == other.number
          ? Long.compare(chained, other.chained)
          : Long.compare(number, other.number);
    }
  }

  /** A write, a callback, or a wait of the handler's thread. Guarded by the lock. */
  private final class Tracked implements Entry {
    final Place place;
    final String logId;
    final @Nullable WriteOrder order;
    final long sinceNanos = timer.nowNanos();

    /** The number of the first write of the record or batch to which this write belongs. */
    final long firstOfRecord;

    /** Whether this entry may be part of a recovery, and so must not wait behind the failure. */
    final boolean followsFailure;

    /** The threads in {@link #runCallbacks}. A timeout may race with the write's outcome. */
    final AtomicInteger callbackThreads = new AtomicInteger();

    boolean hasRunCallbacks;
    boolean isDecided;
    boolean isRecovered;
    boolean isPolled;
    boolean isSkipped;
    boolean isCountedAsUndecided;
    boolean hasWithheld;
    int recoveries;
    @Nullable Throwable failure;

    /** Null unless a queue of requests waits for this write. */
    @Nullable CompletableFuture<Boolean> settled;

    Tracked(
        Place place,
        String logId,
        @Nullable WriteOrder order,
        long firstOfRecord,
        boolean followsFailure) {
      this.place = place;
      this.logId = logId;
      this.order = order;
      this.firstOfRecord = firstOfRecord;
      this.followsFailure = followsFailure;
    }

    boolean is(WriteOrder.Kind kind) {
      return order != null && order.kind() == kind;
    }

    boolean isChained() {
      return place.chained > 0;
    }

    boolean hasFailed() {
      return failure != null && !isRecovered;
    }

    /** Whether the write has an outcome that no recovery is about to change. */
    boolean isSettled() {
      return isDecided && !(hasFailed() && recoveries > 0);
    }

    boolean belongsTo(HandlerWrites writes) {
      return HandlerWrites.this.equals(writes);
    }

    @Override
    public String logId() {
      return logId;
    }

    @Override
    public @Nullable Object sequence() {
      if (followsFailure) {
        return null;
      }
      return isChained() ? chainedSequence : HandlerWrites.this;
    }

    @Override
    public Entry add(String chainedLog, @Nullable WriteOrder chainedOrder) {
      return chain(chainedLog, chainedOrder, false);
    }

    @Override
    public Entry addCallback(String callbackLog, boolean receivesFailure) {
      return chain(callbackLog, null, receivesFailure);
    }

    /** The new entry is pending before this entry's callbacks end, so the call never seems idle. */
    private Tracked chain(
        String chainedLog, @Nullable WriteOrder chainedOrder, boolean receivesFailure) {
      lock.lock();
      try {
        Tracked chained =
            new Tracked(
                new Place(place.number, ++chainedCount),
                chainedLog,
                chainedOrder == null ? null : ResultOrder.orderOfChained(chainedOrder),
                firstOfRecord,
                receivesFailure || followsFailure || failure != null);
        chained.isDecided = chainedOrder == null;
        file(chained);
        return chained;
      } finally {
        lock.unlock();
      }
    }

    @Override
    public <T extends @Nullable Object> T runCallbacks(Supplier<T> work) {
      callbackThreads.incrementAndGet();
      WriteOwner outer = replace(this);
      try {
        return work.get();
      } finally {
        var unused = replace(outer);
        if (callbackThreads.decrementAndGet() == 0) {
          update(this, () -> hasRunCallbacks = true);
        }
      }
    }

    @Override
    public @Nullable Entry tryAddCallback() {
      lock.lock();
      try {
        var next = pending.ceilingEntry(Place.first(firstOfRecord));
        boolean isPending = next != null && next.getValue().firstOfRecord == firstOfRecord;
        boolean isRunning =
            HandlerWrites.this.equals(owner()) && results.firstOfRecord() == firstOfRecord;
        return isPending || isRunning ? chain(logId, null, false) : null;
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void callbackFailed(Throwable thrown) {
      update(this, () -> failure = thrown);
    }

    @Override
    public void callbackSkipped(Throwable cause) {
      update(
          this,
          () -> {
            isSkipped = true;
            failure = Objects.requireNonNullElse(failure, cause);
          });
    }

    @Override
    public void discard() {
      update(
          this,
          () -> {
            hasRunCallbacks = true;
            if (!isDecided) {
              decide(null);
            }
          });
    }

    @Override
    public CompletableFuture<?> settled() {
      CompletableFuture<Boolean> future = new CompletableFuture<>();
      update(this, () -> settled = future);
      return future;
    }

    @Override
    public @Nullable Throwable earlierFailure() {
      return hasFailures ? findEarlierFailure(this) : null;
    }

    @Override
    public void decided(@Nullable Throwable cause) {
      update(this, () -> decide(cause));
    }

    private void decide(@Nullable Throwable cause) {
      isDecided = true;
      failure = cause;
      decidedNanos = timer.nowNanos();
      if (decidedNanos - sinceNanos >= Timings.WRITE_NANOS) {
        slowLog = logId;
      }
      if (cause != null) {
        lastFailure = new Failure(logId, cause, false);
      }
      hasLostProducer |= cause instanceof SequenceReusedException && is(WriteOrder.Kind.PRODUCER);
    }

    /** Counts as a recovery only where the call would learn that the exception was rethrown. */
    @Override
    public void thrown(Throwable cause) {
      WriteOwner owner = owner();
      if (HandlerWrites.this.equals(owner)
          || (owner instanceof Tracked callback
              && callback.order == null
              && callback.belongsTo(HandlerWrites.this))) {
        // A handler that catches the timeout of its wait may expect the chain to continue.
        update(this, () -> maybeRecover(isSkipped ? null : cause));
      }
    }

    @Override
    public void timedOut() {
      lock.lock();
      try {
        pending.subMap(Place.first(place.number), Place.first(place.number + 1)).values().stream()
            .filter(write -> !write.isDecided)
            .findFirst()
            .ifPresent(write -> timedOutLog = write.logId);
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void polled() {
      update(this, () -> isPolled = true);
    }

    @Override
    public void recoveryBegan() {
      update(this, () -> recoveries++);
    }

    @Override
    public void recoveryEnded(@Nullable Throwable replaced) {
      update(
          this,
          () -> {
            recoveries--;
            maybeRecover(replaced);
          });
    }

    /** Another exception, such as the timeout of a wait, does not show the write's failure. */
    private void maybeRecover(@Nullable Throwable seen) {
      if (seen == null
          || failure instanceof WithheldWrites
          || Causes.of(seen).noneMatch(this::showsFailure)) {
        return;
      }
      if (hasWithheld) {
        failure = new WithheldWrites();
      } else {
        isRecovered = true;
      }
    }

    /** After a failure, {@code whenComplete} passes its callback's exception on as suppressed. */
    private boolean showsFailure(Throwable seen) {
      return seen.equals(failure)
          || (order == null && Arrays.asList(seen.getSuppressed()).contains(failure));
    }
  }

  /**
   * Fails a call that has recovered from a write's failure only after later writes had failed
   * unsent because of it. Their records would be lost, so the call is repeated, and then sends
   * them.
   */
  public static final class WithheldWrites extends RetryLaterException {
    private static final long serialVersionUID = 1;

    WithheldWrites() {
      super("the handler's writes behind a failed write were not sent", Duration.ZERO);
    }
  }

  /**
   * A failure from which the handler has not recovered.
   *
   * @param isOfCallback whether a callback has thrown or was skipped; otherwise a write has failed
   */
  public record Failure(String logId, Throwable cause, boolean isOfCallback) {}

  /**
   * The log for which the oldest pending write waits, and since when.
   *
   * @param isForCallback whether all writes have their outcome, and only callbacks are pending
   */
  public record Wait(String logId, long sinceNanos, boolean isForCallback) {
    public String describe() {
      return isForCallback
          ? "a callback of the handler's write to log %s has not finished; pass slow work to an executor from inside the callback"
              .formatted(logId)
          : "the handler's write to log %s has no outcome yet; check the leader and the disks of that log"
              .formatted(logId);
    }
  }

  /** What the handler's thread waits for. */
  private record Waiter(BooleanSupplier isOver, CompletableFuture<Boolean> ended) {}

  private final DeliveryThreads threads;
  private final TaskTimer timer;
  private final Runnable onIdle;
  private final ReentrantLock lock = new BargingLock();
  private final ResultOrder results;
  private final NavigableMap<Place, Tracked> pending = new TreeMap<>();
  private final NavigableMap<Place, Tracked> failed = new TreeMap<>();

  /** The sequence of the chained writes, for which a recovery of the handler's writes may wait. */
  private final Object chainedSequence = new Object();

  private long chainedCount;
  private @Nullable Waiter waiter;
  private int undecided;
  private long waitingSinceNanos;
  private long pastWaitNanos;
  private int attempt;
  private boolean isRepeated;

  private volatile long count;
  private volatile boolean hasFailures;
  private volatile boolean hasLostProducer;
  private volatile boolean isReleased;

  /** When a write last got its outcome. */
  private volatile long decidedNanos;

  /** The log of a write that has taken long, and has ended during the running call or later. */
  private volatile @Nullable String slowLog;

  /** The log of a write for which a wait has timed out during the running call. */
  private volatile @Nullable String timedOutLog;

  private volatile @Nullable Failure lastFailure;

  /** Why a wait of the handler's thread has ended early, which leaves its call incomplete. */
  private volatile @Nullable RetryLaterException givenUp;

  /**
   * Creates the writes of a delivery.
   *
   * @param hasTotalOrder whether all records count as one key, as in a group with one slice
   * @param onIdle runs whenever the last pending write ends
   */
  public HandlerWrites(DeliveryThreads threads, boolean hasTotalOrder, Runnable onIdle) {
    this.threads = threads;
    this.timer = threads.timer();
    this.onIdle = onIdle;
    this.decidedNanos = timer.nowNanos();
    this.results = new ResultOrder(hasTotalOrder, this::isPending);
  }

  /**
   * Begins a handler call, unless a write has failed or the records must wait for a write.
   *
   * @param followsWithheldWrites whether the records' last call has ended with {@link
   *     WithheldWrites}
   */
  public boolean tryBeginCall(
      List<LogRecord> records, int callAttempt, boolean followsWithheldWrites) {
    attempt = callAttempt;
    isRepeated = followsWithheldWrites;
    if (count == 0) {
      // No other thread knows this object before the first write.
      results.begin(records, 0);
      return true;
    }
    lock.lock();
    try {
      if (!failed.isEmpty() || results.mustWait(records, count)) {
        return false;
      }
      results.begin(records, count);
      slowLog = null;
      timedOutLog = null;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Gives one record of the running call's batch the order of a call of its own. May block. */
  public void beginRecord(LogRecord record) {
    List<LogRecord> records = List.of(record);
    long end = count;
    if (end > 0 && locked(() -> results.mustWait(records, end))) {
      await(() -> !isPending(0, end), this::throwIfReleased);
    }
    lock.lock();
    try {
      results.begin(records, end);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public int attempt() {
    return attempt;
  }

  @Override
  public Entry add(String logId, @Nullable WriteOrder order) {
    Tracked write;
    ResultOrder.Range earlier;
    lock.lock();
    try {
      WriteOrder actual = order == null ? null : results.orderOf(order);
      write = next(logId, actual, false);
      boolean isRequest = order != null && order.kind() == WriteOrder.Kind.REQUEST;
      earlier = actual == null ? null : results.add(write.place.number, logId, actual, isRequest);
      file(write);
    } finally {
      lock.unlock();
    }
    try {
      if (earlier != null) {
        await(() -> !isPending(earlier.from(), earlier.to()), this::throwIfReleased);
      }
    } catch (RuntimeException e) {
      write.discard();
      throw e;
    }
    return write;
  }

  @Override
  public Entry addCallback(String logId, boolean followsFailure) {
    lock.lock();
    try {
      Tracked callback = next(logId, null, followsFailure);
      callback.isDecided = true;
      file(callback);
      return callback;
    } finally {
      lock.unlock();
    }
  }

  /** Creates an entry of the handler's thread. Needs the lock. */
  private Tracked next(String logId, @Nullable WriteOrder order, boolean followsFailure) {
    Place place = Place.first(count);
    count = place.number + 1;
    return new Tracked(place, logId, order, results.firstOfRecord(), followsFailure);
  }

  private @Nullable Throwable findEarlierFailure(Tracked write) {
    lock.lock();
    try {
      for (Tracked earlier : failed.headMap(write.place).values()) {
        if (earlier.place.number < write.firstOfRecord) {
          // A stage that recovers from a chained write's failure is seen only after the failure.
          earlier.hasWithheld |= earlier.isChained() || !earlier.hasRunCallbacks;
          return earlier.failure;
        }
        if (holdsBack(earlier, write) && !(isRepeated && isFinal(earlier))) {
          earlier.hasWithheld |= isFinal(earlier);
          return earlier.failure;
        }
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  private static boolean holdsBack(Tracked earlier, Tracked write) {
    // A handler that tests for a rejection may be retrying in a loop, which would never end.
    boolean mayBeRetry = earlier.failure instanceof BackpressureException && earlier.isPolled;
    // A handler may have replaced a producer that has stopped.
    boolean hasSameOrder =
        (earlier.is(WriteOrder.Kind.PRODUCER) && write.is(WriteOrder.Kind.PRODUCER))
            || (Objects.equals(earlier.order, write.order) && !write.is(WriteOrder.Kind.NONE));
    return !mayBeRetry
        && !write.followsFailure
        && hasSameOrder
        && earlier.logId.equals(write.logId);
  }

  /** Whether a write would fail again, while the next write of its key may well succeed. */
  private static boolean isFinal(Tracked write) {
    return write.is(WriteOrder.Kind.KEY)
        && WriteFaults.isFaultOfRecord(Objects.requireNonNull(write.failure));
  }

  private void update(Tracked write, Runnable change) {
    Waiter waiting;
    CompletableFuture<Boolean> settled;
    boolean hasBecomeIdle;
    lock.lock();
    try {
      change.run();
      hasBecomeIdle = file(write);
      settled = write.isSettled() ? write.settled : null;
      waiting = waiter != null && waiter.isOver.getAsBoolean() ? waiter : null;
    } finally {
      lock.unlock();
    }
    if (settled != null) {
      settled.complete(true);
    }
    if (waiting != null) {
      waiting.ended.complete(true);
    }
    if (hasBecomeIdle) {
      onIdle.run();
    }
  }

  /** Puts a write where its state belongs. Returns whether it was the last pending write. */
  private boolean file(Tracked write) {
    boolean wasIdle = pending.isEmpty();
    boolean isPending = !write.isSettled() || !write.hasRunCallbacks;
    var unused = isPending ? pending.put(write.place, write) : pending.remove(write.place);
    if (write.failure != null) {
      boolean counts = write.hasFailed() && write.isSettled();
      unused = counts ? failed.put(write.place, write) : failed.remove(write.place);
      hasFailures = !failed.isEmpty();
    }
    if (write.isCountedAsUndecided == write.isDecided) {
      write.isCountedAsUndecided = !write.isDecided;
      countUndecided(write.isDecided ? -1 : 1);
    }
    return !wasIdle && pending.isEmpty();
  }

  private void countUndecided(int change) {
    undecided += change;
    if (undecided == 0) {
      pastWaitNanos += timer.nowNanos() - waitingSinceNanos;
    } else if (undecided == change) {
      waitingSinceNanos = timer.nowNanos();
    }
  }

  /** Whether a write from one number up to another, exclusive, is pending. Needs the lock. */
  private boolean isPending(long from, long to) {
    Place first = pending.ceilingKey(Place.first(from));
    return first != null && first.number < to;
  }

  /**
   * Blocks the handler's thread until a condition holds, which is tested under the lock.
   *
   * @param checkMayContinue runs at each tick, and ends the wait by throwing
   */
  private void await(BooleanSupplier isOver, Runnable checkMayContinue) {
    try {
      while (true) {
        Waiter next = new Waiter(isOver, new CompletableFuture<>());
        boolean hasEnded =
            locked(
                () -> {
                  waiter = isOver.getAsBoolean() ? null : next;
                  return waiter == null;
                });
        if (hasEnded) {
          return;
        }
        checkMayContinue.run();
        var unused = timer.awaitLock(next.ended, Timings.TICK_NANOS);
      }
    } catch (InterruptedException e) {
      threads.interrupter().run();
      throw giveUp("the handler was interrupted while it waited for its writes");
    }
  }

  private boolean locked(BooleanSupplier test) {
    lock.lock();
    try {
      return test.getAsBoolean();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void awaitWrites() {
    long end = count;
    if (end > 0) {
      long startNanos = timer.nowNanos();
      await(() -> !isPending(0, end), () -> checkTransactionMayWait(startNanos));
    }
    Failure failure = failureBefore(end);
    if (failure != null) {
      throw new CompletionException(failure.cause);
    }
    RetryLaterException incomplete = givenUp;
    if (incomplete != null) {
      throw incomplete;
    }
  }

  /** Each outcome restarts the limit, because a backlog that moves is no outage. */
  private void checkTransactionMayWait(long startNanos) {
    throwIfReleased();
    long now = timer.nowNanos();
    Wait wait = oldestWait();
    if (wait != null
        && Math.min(now - startNanos, now - decidedNanos) >= Timings.TRANSACTION_WAIT_NANOS) {
      throw giveUp("the transaction was rolled back, because " + wait.describe());
    }
  }

  /** Ends the waits of the handler's thread, because the slice no longer waits for its writes. */
  public void release() {
    isReleased = true;
  }

  public boolean isReleased() {
    return isReleased;
  }

  @Override
  public void throwIfReleased() {
    if (isReleased) {
      throw giveUp("the slice was released while its handler waited for a log");
    }
  }

  private RetryLaterException giveUp(String reason) {
    RetryLaterException cause = new RetryLaterException(reason, Duration.ZERO);
    givenUp = cause;
    return cause;
  }

  /** Returns why the running call has failed even if its handler returns, or null. */
  public @Nullable RetryLaterException givenUp() {
    return givenUp;
  }

  /** Returns the number of the next write. */
  public long count() {
    return count;
  }

  /** Whether all writes before the given number have succeeded, or the handler has recovered. */
  public boolean haveSucceededBefore(long number) {
    return number == 0
        || locked(() -> !isPending(0, number) && failed.lowerKey(Place.first(number)) == null);
  }

  public boolean isPending() {
    return count > 0 && locked(() -> !pending.isEmpty());
  }

  /**
   * Whether a write has no outcome yet. Callbacks do not count, because they are the handler's
   * code.
   */
  public boolean isWaitingForLog() {
    return count > 0 && locked(() -> undecided > 0);
  }

  /** Returns the earliest failure among the writes before a number, or null. */
  public @Nullable Failure failureBefore(long number) {
    if (!hasFailures) {
      return null;
    }
    lock.lock();
    try {
      return failed.headMap(Place.first(number)).values().stream()
          .map(
              write ->
                  new Failure(
                      write.logId, Objects.requireNonNull(write.failure), write.order == null))
          .findFirst()
          .orElse(null);
    } finally {
      lock.unlock();
    }
  }

  public @Nullable Wait oldestWait() {
    lock.lock();
    try {
      return pending.values().stream()
          .filter(write -> !write.isDecided)
          .findFirst()
          .or(() -> pending.values().stream().findFirst())
          .map(oldest -> new Wait(oldest.logId, oldest.sinceNanos, oldest.isDecided))
          .orElse(null);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long waitedNanos() {
    if (count == 0) {
      return 0;
    }
    lock.lock();
    try {
      return pastWaitNanos + (undecided == 0 ? 0 : timer.nowNanos() - waitingSinceNanos);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the log of a write that has taken much longer than a healthy log needs, or null. */
  public @Nullable String slowLog() {
    String pendingLog = logAwaitedFor(Timings.WRITE_NANOS);
    return pendingLog == null ? slowLog : pendingLog;
  }

  /** Returns the log of a write for which the running call may have stopped waiting, or null. */
  public @Nullable String awaitedLog() {
    String seen = timedOutLog;
    // A wait through another future, such as that of allOf, shows only in the write's age.
    return seen == null ? logAwaitedFor(Timings.NEW_WRITE_NANOS) : seen;
  }

  private @Nullable String logAwaitedFor(long minNanos) {
    Wait wait = oldestWait();
    return wait != null && !wait.isForCallback && timer.nowNanos() - wait.sinceNanos >= minNanos
        ? wait.logId
        : null;
  }

  /** Returns the log of the last failed write, if the handler has rethrown that write's failure. */
  public @Nullable String logOfFailure(Throwable thrown) {
    Failure last = lastFailure;
    return last != null && Causes.of(thrown).anyMatch(last.cause::equals) ? last.logId : null;
  }

  /** Whether a producer has stopped because another writer uses its id. */
  public boolean hasLostProducer() {
    return hasLostProducer;
  }
}
