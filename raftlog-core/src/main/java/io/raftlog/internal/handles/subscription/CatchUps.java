package io.raftlog.internal.handles.subscription;

import io.raftlog.NodeClosedException;
import io.raftlog.internal.support.FeedEnd;
import io.raftlog.internal.support.Futures;
import java.util.Iterator;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The pending calls of one feed's {@link io.raftlog.Feed#caughtUp}. Thread-safe.
 *
 * <p>For a subscriber, {@code LogSubscription} reports its next offset after each batch. It
 * replaces its long poll with an immediate read while a call waits, because the remaining records
 * may all be internal.
 */
public final class CatchUps {
  private static final class Call {
    final CompletableFuture<Void> result = new CompletableFuture<>();

    /** The offset that the feed must reach; -1 until the log's end offset is known. */
    volatile long target = -1;
  }

  private final String feed;
  private final FeedEnd ended;
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();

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
    Call call = new Call();
    calls.add(call);
    var unusedRemoval = call.result.whenComplete((done, thrown) -> calls.remove(call));
    if (ended.isDone()) {
      failAsEnded(call);
      return call.result;
    }
    var unused =
        endOffset
            .get()
            .whenComplete(
                (end, thrown) -> {
                  if (thrown == null) {
                    call.target = end;
                    onTarget.run();
                  } else {
                    call.result.completeExceptionally(Futures.cause(thrown));
                  }
                });
    return call.result;
  }

  /** Returns the highest offset that a call waits for, or -1 if no call waits for an offset. */
  public long target() {
    long highest = -1;
    for (Call call : calls) {
      highest = Math.max(highest, call.target);
    }
    return highest;
  }

  /** Completes, on an executor, the calls that wait for at most this offset. */
  public void reached(long offset, Executor executor) {
    for (Iterator<Call> all = calls.iterator(); all.hasNext(); ) {
      Call call = all.next();
      long target = call.target;
      // A feed that has ended drops records, so its progress no longer counts.
      if (target >= 0 && target <= offset && !ended.isDone()) {
        all.remove();
        executor.execute(() -> call.result.complete(null));
      }
    }
  }

  private void failAsEnded(Call call) {
    call.result.completeExceptionally(
        Objects.requireNonNullElseGet(
            ended.failure(),
            () ->
                new NodeClosedException(
                    NodeClosedException.Reason.HANDLE_CLOSED,
                    "%s was closed, so it cannot catch up".formatted(feed))));
  }
}
