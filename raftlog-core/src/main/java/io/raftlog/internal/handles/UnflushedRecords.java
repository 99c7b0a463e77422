package io.raftlog.internal.handles;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.support.CheckedFuture;
import io.raftlog.internal.support.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the records that a client has accepted from its application and that have no outcome yet,
 * so that {@code close} can wait for them and report how many it could not flush. Records are
 * counted at the API, so it does not matter in which queue they wait. Thread-safe.
 */
public final class UnflushedRecords {
  private final AtomicLong pending = new AtomicLong();

  /**
   * The number of {@link #pending} records that are already acknowledged, and whose callbacks are
   * only waiting for the callback executor.
   */
  private final AtomicLong acknowledged = new AtomicLong();

  /** The failures of the client's producers, appends and commands that nobody has learned of. */
  final UncheckedFailures failures = new UncheckedFailures(null);

  /** The number of calls of {@link #track} that have no outcome, and that nobody has checked. */
  private final AtomicLong unwatched = new AtomicLong();

  private final AtomicInteger registrations = new AtomicInteger();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
  private volatile boolean isClosing;
  private volatile @Nullable RaftLogException rejection;

  /**
   * Makes a call, and counts its records as pending until it completes. Fails without making the
   * call if the closing client no longer accepts records.
   */
  public <T> CompletableFuture<T> track(int records, Supplier<CompletableFuture<T>> call) {
    RaftLogException closed = rejection;
    CompletableFuture<T> sent =
        closed == null ? call.get() : CompletableFuture.failedFuture(closed);
    UncheckedFailures.Call counted = new UncheckedFailures.Call(failures, 1);
    AtomicBoolean isUnwatched = new AtomicBoolean(true);
    Runnable endUnwatched =
        () -> {
          if (isUnwatched.getAndSet(false)) {
            unwatched.decrementAndGet();
          }
        };
    CompletableFuture<T> result =
        new CheckedFuture<>(
            () -> {
              counted.run();
              endUnwatched.run();
            });
    unwatched.incrementAndGet();
    CompletableFuture<T> counting =
        sent.whenComplete(
            (value, thrown) -> {
              if (thrown != null) {
                counted.countFailure(Futures.cause(thrown));
              }
              endUnwatched.run();
            });
    Futures.forward(watch(records, counting), result, Runnable::run);
    return result;
  }

  /**
   * Returns what the client's close must throw, or null if the application learns of every record
   * that is not confirmed.
   *
   * @param unwatchedOfProducers the producers' appends without an outcome that nobody has checked
   */
  public @Nullable RuntimeException failureOfClose(String owner, long unwatchedOfProducers) {
    long own = withoutOutcome() > 0 ? unwatched.get() : 0;
    return failureOfClose(owner, unwatchedOfProducers + own, failures);
  }

  static @Nullable RuntimeException failureOfClose(
      String owner, long unconfirmed, UncheckedFailures failures) {
    return unconfirmed == 0 ? failures.failureOfClose(owner) : unconfirmed(owner, unconfirmed);
  }

  /** Returns the failure of a close that has given up on appends which nobody has checked. */
  public static AppendOutcomeUnknownException unconfirmed(String owner, long unconfirmed) {
    return new AppendOutcomeUnknownException(
        "%s was closed with %s appends that the log has not confirmed in time, so their records may be missing. To wait longer, wait for Producer.flush() or for their futures before closing"
            .formatted(owner, unconfirmed));
  }

  /**
   * Counts the records of a call. Returns a new future, whose cancellation does not affect the
   * count.
   */
  <T> CompletableFuture<T> watch(int records, CompletableFuture<T> call) {
    if (call.isDone() || rejection != null) {
      return call;
    }
    add(records);
    return Futures.unwrapped(call.whenComplete((value, thrown) -> remove(records, thrown)));
  }

  /**
   * Counts a producer's registration as pending until the stages that depend on it have run. Those
   * stages may append records, which a close must also flush.
   */
  <T> CompletableFuture<T> watchRegistration(CompletableFuture<T> call) {
    if (isClosing) {
      return call;
    }
    registrations.incrementAndGet();
    CompletableFuture<T> result = new CompletableFuture<>();
    var unused =
        call.whenComplete(
            (value, thrown) -> {
              if (thrown == null) {
                result.complete(value);
              } else {
                remove(0, thrown);
                result.completeExceptionally(thrown);
              }
              registrations.decrementAndGet();
            });
    return result;
  }

  void add(int records) {
    pending.addAndGet(records);
  }

  void remove(int records, @Nullable Throwable failure) {
    if (failure != null && isClosing) {
      firstFailure.compareAndSet(null, Futures.cause(failure));
      failed.addAndGet(records);
    }
    pending.addAndGet(-records);
  }

  /**
   * Counts acknowledged records as flushed before their callback has run. A {@code close} that runs
   * on the callback thread would otherwise wait for callbacks that are queued behind it.
   *
   * @return the task to run in place of the callback
   */
  public Runnable acknowledge(int records, Runnable callback) {
    Runnable task =
        () -> {
          acknowledged.addAndGet(-records);
          callback.run();
        };
    acknowledged.addAndGet(records);
    return task;
  }

  /**
   * Marks the client as closing. Records that fail from now on are counted in {@link #failed()}.
   */
  public void beginClose() {
    isClosing = true;
  }

  /** Rejects new records from now on, so that a busy thread cannot prolong the flush. */
  public void rejectNew(RaftLogException cause) {
    rejection = cause;
  }

  @Nullable RaftLogException rejection() {
    return rejection;
  }

  public int registrations() {
    return registrations.get();
  }

  public long withoutOutcome() {
    return Math.max(0, pending.get() - acknowledged.get());
  }

  /** Returns how many records have failed since {@link #beginClose}. */
  public long failed() {
    return failed.get();
  }

  public @Nullable Throwable firstFailure() {
    return firstFailure.get();
  }
}
