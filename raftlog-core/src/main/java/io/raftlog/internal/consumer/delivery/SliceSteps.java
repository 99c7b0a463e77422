package io.raftlog.internal.consumer.delivery;

import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.failures.AttemptMarker;
import io.raftlog.internal.support.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Starts the writes and waits of a slice. Used only by the serial tasks of its {@code
 * GroupConsumer}.
 */
record SliceSteps(ConsumeCall call, SliceOwner owner) {
  /** Claims a slice, then passes the previous owner's {@link AttemptMarker} to {@code then}. */
  void claim(Slice slice, Consumer<AttemptMarker> then) {
    slice.enter(
        write(
            Slice.Write.CLAIM,
            slice.claim.acquire(),
            start -> {
              slice.claim.onAcquired();
              slice.moveTo(start.offset());
              then.accept(start.marker());
            },
            cause -> retire(slice, cause)));
  }

  /** Commits the slice's position together with an {@link AttemptMarker}. */
  void storeMarker(Slice slice, AttemptMarker marker, Runnable then) {
    long position = slice.position();
    slice.enter(
        write(
            Slice.Write.MARKER,
            slice.claim.storeMarker(position, marker),
            done -> then.run(),
            cause -> retire(slice, cause)));
  }

  boolean mayWrite(Slice slice) {
    return slice.claim.isHeld()
        && !slice.claim.isClosed()
        && !(slice.state() instanceof Slice.Writing)
        && !slice.isFenced();
  }

  boolean tryCommit(Slice slice) {
    if (slice.claim.commitInFlight != null || !mayWrite(slice)) {
      return false;
    }
    if (!slice.isRetired() && slice.claim.keyCommits.isPausing(call.nowNanos())) {
      return false;
    }
    long position = slice.beginCommit();
    if (slice.claim.hasCommitted(position)) {
      return false;
    }
    slice.claim.commitInFlight =
        write(
            Slice.Write.COMMIT,
            slice.isRetired() ? slice.claim.commit(position) : slice.claim.commitSoon(position),
            done -> {},
            cause -> retire(slice, cause),
            () -> {
              // Wake the consumer only if this slice has more to do. Otherwise the next step or
              // tick is soon enough, and a wake-up for each slice's commit would take quadratic
              // time.
              if (slice.isRetired() || slice.isCommitDue()) {
                owner.wakeUp();
              }
            });
    return true;
  }

  <T> Slice.Writing write(
      Slice.Write what,
      CompletableFuture<T> write,
      Consumer<T> onSuccess,
      Consumer<Throwable> onFailure) {
    return write(what, write, onSuccess, onFailure, owner::wakeUp);
  }

  private <T> Slice.Writing write(
      Slice.Write what,
      CompletableFuture<T> write,
      Consumer<T> onSuccess,
      Consumer<Throwable> onFailure,
      Runnable onEnd) {
    CompletableFuture<Runnable> then =
        write.handle(
            (value, thrown) ->
                thrown == null
                    ? () -> onSuccess.accept(value)
                    : () -> onFailure.accept(Futures.cause(thrown)));
    var unused = then.thenRun(onEnd);
    return new Slice.Writing(what, then, call.nowNanos());
  }

  private void retire(Slice slice, Throwable cause) {
    slice.retire(Slice.RetireReason.WRITE_FAILED);
    slice.claim.close();
    owner.failed(cause);
  }

  void waitFor(Slice slice, long nanos) {
    waitFor(slice, nanos, () -> {});
  }

  void waitFor(Slice slice, long nanos, Runnable then) {
    startWait(slice, nanos, false, then);
  }

  void waitForDelay(Slice slice, long nanos) {
    startWait(slice, Math.max(Timings.TICK_NANOS, nanos), true, () -> {});
  }

  /** Starts a wait. The slice keeps its records, unless {@link SliceReads} needs the memory. */
  private void startWait(Slice slice, long nanos, boolean isDelay, Runnable then) {
    // Commit up to the waiting record, because an operator can skip only the record at the
    // committed offset.
    slice.requestCommit();
    slice.enter(new Slice.Waiting(call.nowNanos() + nanos, isDelay, then));
    // Schedule a wake-up only for a short wait. The periodic tick ends longer waits, because a
    // pending timer task would keep the timer of a closed node alive.
    if (nanos < Timings.TICK_NANOS) {
      call.ports().threads().timer().execute(owner::wakeUp, nanos);
    }
  }
}
