package io.raftlog.internal.handles.consume;

import io.raftlog.internal.support.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Starts the writes and waits of a slice. Owned by the consumer's serial tasks. */
record SliceSteps(ConsumeCall call, SliceOwner owner) {
  /** Claims a slice, then passes on the note of its previous owner. */
  void claim(Slice slice, Consumer<AttemptNote> then) {
    slice.state =
        write(
            Slice.Write.CLAIM,
            slice.claim.take(),
            start -> {
              slice.claim.taken(start.offset());
              slice.moveTo(start.offset());
              then.accept(start.note());
            },
            cause -> retire(slice, cause));
  }

  /** Commits the slice's position together with a note. */
  void note(Slice slice, AttemptNote note, Runnable then) {
    long position = slice.position;
    slice.state =
        write(
            Slice.Write.NOTE,
            slice.claim.note(position, note),
            done -> {
              slice.claim.committed(position);
              then.run();
            },
            cause -> retire(slice, cause));
  }

  boolean mayWrite(Slice slice) {
    return slice.claim.isHeld()
        && !slice.claim.isClosed()
        && !(slice.state instanceof Slice.Writing)
        && !slice.isFenced();
  }

  boolean tryCommit(Slice slice) {
    if (slice.claim.commit != null || !mayWrite(slice)) {
      return false;
    }
    slice.isCommitDue = false; // first: a delivery sets it after the position
    long position = slice.position;
    if (slice.claim.hasCommitted(position)) {
      return false;
    }
    slice.claim.commit =
        write(
            Slice.Write.COMMIT,
            slice.isRetired ? slice.claim.commit(position) : slice.claim.commitSoon(position),
            done -> slice.claim.committed(position),
            cause -> retire(slice, cause),
            () -> {
              // Otherwise the next step or tick will do. A step for each slice would take quadratic
              // time.
              if (slice.isRetired || slice.isCommitDue) {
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
    slice.isRetired = true;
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

  /** The slice keeps its records, unless {@link SliceReads} needs the memory. */
  private void startWait(Slice slice, long nanos, boolean isDelay, Runnable then) {
    slice.isCommitDue = true; // an operator can skip only the record at the committed offset
    slice.state = new Slice.Waiting(call.nowNanos() + nanos, isDelay, then);
    // A tick ends a longer wait. A task for it would keep the timer of a closed node alive.
    if (nanos < Timings.TICK_NANOS) {
      call.ports().threads().timer().execute(owner::wakeUp, nanos);
    }
  }
}
