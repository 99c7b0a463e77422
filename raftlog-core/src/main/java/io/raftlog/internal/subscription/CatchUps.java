package io.raftlog.internal.subscription;

import io.raftlog.BackpressureException;
import io.raftlog.NodeClosedException;
import io.raftlog.internal.support.FeedEnd;
import io.raftlog.internal.support.Futures;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The pending calls of one feed's {@link io.raftlog.Feed#caughtUp}. Thread-safe.
 *
 * <p>For a subscriber, {@code LogSubscription} reports its next offset after each batch. It
 * replaces its long poll with an immediate read while a call waits, because the remaining records
 * may all be internal.
 */
public final class CatchUps {
  static final int MAX_CALLS = 65_536;

  /**
   * The number of calls that are kept after their only {@code get} has timed out. The caller may
   * wait again, but usually it makes a new call, for as long as the feed is blocked.
   */
  static final int MAX_TIMED_OUT_CALLS = 1_024;

  private static final Comparator<Call> BY_AGE = Comparator.comparingLong(call -> call.number);

  private final class Call extends CompletableFuture<Void> {
    final long number = numbers.incrementAndGet();

    /** The offset that the feed must reach; -1 until the log's end offset is known. */
    volatile long target = -1;

    /** Orders the first timeouts of the calls; 0 until this call's {@code get} has timed out. */
    final AtomicLong timeoutNumber = new AtomicLong();

    @Override
    public Void get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      timedOut.remove(this);
      try {
        return super.get(timeout, unit);
      } catch (TimeoutException e) {
        onTimeout(this);
        throw e;
      }
    }
  }

  private final String feed;
  private final FeedEnd ended;
  private final AtomicLong numbers = new AtomicLong();
  private final NavigableSet<Call> calls = new ConcurrentSkipListSet<>(BY_AGE);
  private final NavigableSet<Call> timedOut =
      new ConcurrentSkipListSet<>(Comparator.comparingLong(call -> call.timeoutNumber.get()));

  /** The calls whose target is known. */
  private final NavigableSet<Call> byTarget =
      new ConcurrentSkipListSet<>(
          Comparator.<Call>comparingLong(call -> call.target).thenComparing(BY_AGE));

  /** {@code feed} describes the feed in a failure. All calls fail when {@code ended} completes. */
  public CatchUps(String feed, FeedEnd ended) {
    this.feed = feed;
    this.ended = ended;
    var unused = ended.whenComplete((closed, thrown) -> calls.forEach(this::failAsEnded));
  }

  /**
   * Starts a call.
   *
   * @param endOffset reads the log's end offset linearizably
   * @param onTarget runs when the end offset is known, and must lead to a call of {@link #reached}
   */
  public CompletableFuture<Void> start(
      Supplier<CompletableFuture<Long>> endOffset, Runnable onTarget) {
    if (calls.size() >= MAX_CALLS) {
      return CompletableFuture.failedFuture(
          new BackpressureException(
              "%s has not caught up, and %s calls already wait for it; cancel the calls that are no longer needed"
                  .formatted(feed, MAX_CALLS)));
    }
    Call call = new Call();
    calls.add(call);
    var unusedRemoval = call.whenComplete((done, thrown) -> remove(call));
    if (ended.isDone()) {
      failAsEnded(call);
      return call;
    }
    var unused =
        endOffset
            .get()
            .whenComplete(
                (end, thrown) -> {
                  if (thrown == null) {
                    call.target = end;
                    add(call, byTarget);
                    onTarget.run();
                  } else {
                    call.completeExceptionally(Futures.cause(thrown));
                  }
                });
    return call;
  }

  private void add(Call call, NavigableSet<Call> set) {
    set.add(call);
    if (call.isDone()) {
      set.remove(call);
    }
  }

  private void remove(Call call) {
    calls.remove(call);
    timedOut.remove(call);
    byTarget.remove(call);
  }

  private void onTimeout(Call call) {
    if (!call.timeoutNumber.compareAndSet(0, numbers.incrementAndGet())) {
      return; // The caller has waited again, so it is still using this call.
    }
    add(call, timedOut);
    Call oldest = timedOut.size() > MAX_TIMED_OUT_CALLS ? timedOut.pollFirst() : null;
    // One dependent is the call's own removal. Any other is a callback or a waiting thread.
    if (oldest != null && oldest.getNumberOfDependents() <= 1) {
      oldest.completeExceptionally(
          new BackpressureException(
              "%s has not caught up, and the waits for this call and for %s later calls have timed out; call caughtUp again"
                  .formatted(feed, MAX_TIMED_OUT_CALLS)));
    }
  }

  /** Returns the highest offset that a call waits for, or -1 if no call waits for an offset. */
  public long target() {
    var highestFirst = byTarget.descendingIterator();
    return highestFirst.hasNext() ? highestFirst.next().target : -1;
  }

  /** Completes, on an executor, the calls that wait for at most this offset. */
  public void reached(long offset, Executor executor) {
    for (Iterator<Call> lowestFirst = byTarget.iterator(); lowestFirst.hasNext(); ) {
      Call call = lowestFirst.next();
      // A feed that has ended drops records, so its progress no longer counts.
      if (call.target > offset || ended.isDone()) {
        return;
      }
      calls.remove(call);
      lowestFirst.remove();
      executor.execute(() -> call.complete(null));
    }
  }

  private void failAsEnded(Call call) {
    call.completeExceptionally(
        Objects.requireNonNullElseGet(
            ended.failure(),
            () ->
                new NodeClosedException(
                    NodeClosedException.Reason.HANDLE_CLOSED,
                    "%s was closed, so it cannot catch up".formatted(feed))));
  }
}
