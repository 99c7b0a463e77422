package io.raftlog.internal.consumer.delivery;

import io.raftlog.ConsumeOptions;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.writes.HandlerWrites;
import io.raftlog.internal.support.ConsumerProblem;
import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Derives from a slice's state why it is not advancing. */
public final class Stalls {

  private Stalls() {}

  /**
   * Returns what blocks a slice's next record, or null. While a store check blocks the slice, its
   * record is not retried. The record's last failure is then out of date, and must not hide the
   * check's problem.
   */
  public static @Nullable ConsumerProblem ofRecord(
      Slice slice, StoreChecks store, ConsumeCall call, long nowNanos) {
    ConsumeOptions options = call.options();
    SliceBatch hung = hungBatch(slice, options, nowNanos);
    if (hung != null) {
      return ConsumerProblem.hung(hung.firstOffset(), hung.lastOffset());
    }
    if (slice.isWriting(Slice.Write.DEAD_LETTER) && isSlow(slice.state(), nowNanos)) {
      return ConsumerProblem.of(
          "the dead letter for offset %s has not been acknowledged for 10 s; check the leader and the disks of log %s"
              .formatted(slice.position(), options.deadLetters().orElseThrow()));
    }
    if (slice.isRetired() || store.blocks(slice)) {
      return null;
    }
    ConsumerProblem failure = slice.attempts.problem(slice.position());
    ConsumerProblem write = ofWrites(slice, nowNanos);
    if (write != null && (write.isBlocking() || failure == null || !failure.isBlocking())) {
      return write;
    }
    if (failure != null) {
      OptionalLong dueMillis = slice.longWait.dueMillis();
      return dueMillis.isPresent() ? failure.waitingUntil(dueMillis.getAsLong()) : failure;
    }
    if (slice.state() instanceof Slice.Waiting waiting && waiting.isDelay()) {
      return ConsumerProblem.DELAY;
    }
    return slice.attempts.isExamining(slice.position())
        ? ConsumerProblem.examining(slice.index)
        : slice.claim.keys.problem();
  }

  /** Returns the problem of a slice that has waited for its handler's write, or null. */
  private static @Nullable ConsumerProblem ofWrites(Slice slice, long nowNanos) {
    HandlerWrites writes =
        slice.state() instanceof Slice.Delivering state
            ? state.delivery().writes
            : slice.awaitedWrites;
    HandlerWrites.Wait wait = writes == null ? null : writes.oldestWait();
    if (wait == null || nowNanos - wait.sinceNanos() < Timings.WRITE_NANOS) {
      return null;
    }
    return ConsumerProblem.retryLater(
        slice.position(), wait.describe(), nowNanos - wait.sinceNanos() >= Timings.SLOW_NANOS);
  }

  /** Returns the class of the root cause of a record's last failed attempt, or an empty string. */
  public static String rootCause(Slice slice, long offset) {
    return slice.attempts.rootCause(offset);
  }

  /** Returns when a slice's backoff or requested wait ends, or null if the slice is in neither. */
  public static @Nullable Instant nextAttempt(Slice slice, ConsumeCall call) {
    long dueMillis = slice.attempts.dueMillis(slice.position());
    return dueMillis > call.ports().wallMillis() ? Instant.ofEpochMilli(dueMillis) : null;
  }

  static @Nullable SliceBatch hungBatch(Slice slice, ConsumeOptions options, long nowNanos) {
    if (!(slice.state() instanceof Slice.Delivering state)) {
      return null;
    }
    Delivery.Running call = state.delivery().running();
    return call != null
            && state.delivery().ownNanos(call, nowNanos) >= Timings.HUNG_NANOS
            && options.handlerTimeout().isEmpty()
        ? call.batch()
        : null;
  }

  /**
   * Returns why a slice is stalled if the cause lies with this instance, so that another instance
   * might make progress. Returns null otherwise.
   */
  static @Nullable String ofInstance(Slice slice, long nowNanos) {
    if (slice.state() instanceof Slice.Delivering state
        && !state.delivery().hasThread()
        && nowNanos - state.delivery().queuedNanos >= Timings.SLOW_NANOS) {
      return "no handler thread has been free for 10 s; a thread dump shows which subscribers occupy them";
    }
    // An acknowledged commit does not wake an idle consumer, so it can stay set for a long time.
    Slice.Writing commit = slice.claim.commitInFlight;
    boolean isCommitSlow = commit != null && !commit.then().isDone() && isSlow(commit, nowNanos);
    return isSlow(slice.state(), nowNanos) || isCommitSlow
        ? "a claim, commit or dead letter has not been acknowledged for 10 s; check this instance's network, disk and callback executor, and its JVM for a long pause"
        : null;
  }

  private static boolean isSlow(Slice.State state, long nowNanos) {
    return state instanceof Slice.Writing write
        && nowNanos - write.sinceNanos() >= Timings.SLOW_NANOS;
  }
}
