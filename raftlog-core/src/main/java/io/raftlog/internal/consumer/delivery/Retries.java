package io.raftlog.internal.consumer.delivery;

import io.raftlog.BackpressureException;
import io.raftlog.CorruptedLogException;
import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.NodeId;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.OnTrimmed;
import io.raftlog.RetryLaterException;
import io.raftlog.UnfitInstanceException;
import io.raftlog.internal.consumer.call.ApplicationFrame;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.failures.AttemptMarker;
import io.raftlog.internal.consumer.failures.FailureRule;
import io.raftlog.internal.shared.Causes;
import io.raftlog.internal.shared.ShutdownAware;
import io.raftlog.internal.support.ConsumerProblem;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a slice's failure by retrying, waiting or sending the record to the dead-letter log. For
 * handler failures, {@link FailureRule} makes that choice. Used only by the serial tasks of its
 * {@code GroupConsumer}; any thread may read the counts.
 */
public final class Retries {
  private static final Logger LOG = LoggerFactory.getLogger(Retries.class);

  /**
   * The number of consecutive temporary read failures that are retried before the consumer's status
   * reports a problem.
   */
  private static final int QUIET_READ_FAILURES = 10;

  public final AtomicLong failures = new AtomicLong();
  public final AtomicLong deadLetters = new AtomicLong();

  private final ConsumeCall call;
  private final SliceSteps steps;
  private final Fitness fitness;

  Retries(ConsumeCall call, SliceSteps steps, Fitness fitness) {
    this.call = call;
    this.steps = steps;
    this.fitness = fitness;
  }

  /**
   * Restores the attempt count and any unfinished backoff that the slice's previous owner has
   * stored in the log.
   */
  void inherit(Slice slice, AttemptMarker marker) {
    long offset = slice.position();
    slice.attempts.inherit(marker, offset);
    if (marker.attempts() > 0) {
      slice.inheritedFailureOffset = offset;
      slice.batchLimit.recordFailed();
    }
    if (slice.attempts.hasCrashed(offset)) {
      LOG.warn(
          "{} offset={} the previous owner ended or lost its lease during attempt {} of this record",
          call.label(),
          offset,
          marker.attempts());
      if (call.options().deadLetters().isEmpty() && slice.attempts.areExhausted(offset)) {
        // Wait before the next attempt, so that an operator has time to skip the record.
        steps.waitFor(slice, call.options().maxBackoff().toNanos());
      }
    } else if (slice.attempts.isSuspect(offset)) {
      LOG.info(
          "{} offset={} an earlier owner ended or lost its lease before it committed; the next records are delivered one at a time, in case one of them caused that",
          call.label(),
          offset);
    } else if (marker.isWait()) {
      continueWait(slice, marker);
    } else if (marker.attempts() > 0) {
      // A stored marker may have no due time.
      waitOnAnyOwner(slice, AttemptMarker.Kind.BACKOFF, call.backoffNanos(marker.attempts()), 0);
    }
  }

  /**
   * Resumes the previous owner's wait. A backoff is capped at this instance's maximum, so that a
   * shorter setting applies immediately.
   */
  private void continueWait(Slice slice, AttemptMarker marker) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(marker.dueMillis() - call.ports().wallMillis());
    if (marker.kind() == AttemptMarker.Kind.BACKOFF) {
      nanos = Math.min(nanos, call.options().maxBackoff().toNanos());
    }
    slice.longWait.begin(nanos);
    slice.attempts.waits(
        slice.position(), marker.kind(), call.ports().wallMillis() + nanos / 1_000_000);
    if (nanos > 0) {
      steps.waitFor(slice, nanos);
    }
  }

  /**
   * Makes a slice wait for {@code nanos}, and records the due time so that a new owner would
   * continue the wait. This owner waits for at least {@code minNanos}.
   */
  private void waitOnAnyOwner(Slice slice, AttemptMarker.Kind kind, long nanos, long minNanos) {
    // Add 2 ms so that the wait never ends early, because both this duration and the wall clock are
    // rounded down to milliseconds.
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos) + 2;
    slice.attempts.waits(slice.position(), kind, call.ports().wallMillis() + millis);
    slice.longWait.begin(nanos);
    steps.waitFor(slice, Math.max(nanos, minNanos));
  }

  void onHandlerFailure(Slice slice, Delivery.Failed failed) {
    if (failed.later() == null && tryBlameShutdown(slice, failed)) {
      return;
    }
    RetryLaterException later = failed.later();
    FailureRule.Failure failure = FailureRule.Failure.thrown(later);
    String text = later == null ? classesOf(failed.cause()) : String.valueOf(later.getMessage());
    if (later != null && later.isForKey()) {
      String obstacle = whyKeysCannotWait(slice);
      failure = obstacle == null ? FailureRule.Failure.KEY : failure;
      text =
          obstacle == null
              ? text
              : "the whole slice waits, because %s: %s".formatted(obstacle, text);
    }
    applyFailureRule(slice, failure, failed, text);
  }

  /** Returns why a slice must keep its total order, or null if a key may wait alone. */
  private @Nullable String whyKeysCannotWait(Slice slice) {
    if (call.store().isPresent()) {
      return "the consumer keeps its offsets in a database";
    }
    return slice.count == 1 ? "the group has only one slice" : null;
  }

  /** Blames a failure on this instance, and returns true, if the application is shutting down. */
  private boolean tryBlameShutdown(Slice slice, Delivery.Failed failed) {
    if (!(call.handling().handler() instanceof ShutdownAware handler && handler.isShuttingDown())) {
      return false;
    }
    String text =
        "the application is shutting down, and its handler has failed with "
            + classesOf(failed.cause());
    RetryLaterException unfit =
        new UnfitInstanceException(text, call.options().backoff(), failed.cause());
    applyFailureRule(
        slice,
        FailureRule.Failure.INSTANCE,
        new Delivery.Failed(
            failed.batch(), failed.nanos(), unfit, true, unfit, failed.wasReleasing()),
        text);
    return true;
  }

  /** Names an exception and its root cause, without their messages, which may contain a payload. */
  private static String classesOf(Throwable thrown) {
    String outer = thrown.getClass().getName();
    String root = Causes.rootOf(thrown).getClass().getName();
    return (outer.equals(root) ? outer : outer + " caused by " + root)
        + ApplicationFrame.of(thrown).map(frame -> " at " + frame).orElse("");
  }

  /**
   * Counts an attempt as timed out without calling the handler, if too many calls with the record
   * still hang. Returns true in that case. The last attempt before the dead-letter log is always a
   * real call, because the cause may have ended.
   */
  boolean tryWithhold(Slice slice, LogRecord record, long nowNanos) {
    if (fitness.abandoned.permits(record.offset(), nowNanos)
        || slice.attempts.isLastAttempt(record.offset())) {
      return false;
    }
    timedOut(slice, new SliceBatch(call, List.of(record), slice, slice.batchFrom(), null));
    return true;
  }

  void timedOut(Slice slice, SliceBatch batch) {
    Duration timeout = call.options().handlerTimeout().orElseThrow();
    String text =
        "the handler exceeded its timeout of %s ms%s"
            .formatted(
                timeout.toMillis(),
                fitness.abandoned.isRationed(batch.firstOffset())
                    ? "; several calls with this record have not returned, so it is delivered less and less often. A thread dump shows why they hang. Fix the cause, or skip the record"
                    : "");
    Delivery.Failed failed =
        new Delivery.Failed(
            batch, timeout.toNanos(), new TimeoutException(text), true, null, slice.isRetired());
    if (!tryBlameShutdown(slice, failed)) {
      applyFailureRule(slice, FailureRule.Failure.TIMEOUT, failed, text);
    }
  }

  private void applyFailureRule(
      Slice slice, FailureRule.Failure failure, Delivery.Failed failed, String text) {
    slice.attempts.survived(slice.position());
    boolean isUnfit = failure == FailureRule.Failure.INSTANCE;
    if (isUnfit) {
      fitness.stalled(text, true);
    } else if (failure == FailureRule.Failure.TIMEOUT) {
      long offset = slice.position();
      isUnfit =
          fitness.timedOut(
              text, offset, failed.batch().size(), slice.attempts.failedAttempts(offset));
    }
    // If the failure is blamed on this instance, wait long enough for the leader to assign the
    // slice to another instance.
    long minNanos = isUnfit ? Timings.WRITE_NANOS : 0;
    switch (FailureRule.decide(failure, failed.batch().size(), failed.wasReleasing())) {
      case SPLIT_BATCH -> splitBatch(slice, failed, failure);
      case USE_ATTEMPT -> useAttempt(slice, failed, text, minNanos);
      case WAIT -> waitAsRequested(slice, failed, text, isUnfit);
      case PARK_KEY -> parkKey(slice, failed, text);
      case HAND_OVER -> {}
    }
  }

  private void splitBatch(Slice slice, Delivery.Failed failed, FailureRule.Failure failure) {
    slice.batchLimit.batchFailed(failed.batch().size(), failed.nanos());
    if (failure == FailureRule.Failure.KEY) {
      return; // A requested wait is not a failure.
    }
    failures.incrementAndGet();
    LOG.warn(
        "{} offset={} a batch has failed; its records are redelivered in smaller batches",
        call.label(),
        slice.position(),
        failed.cause());
  }

  private void useAttempt(Slice slice, Delivery.Failed failed, String text, long minWaitNanos) {
    failures.incrementAndGet();
    long offset = slice.position();
    slice.batchLimit.recordFailed();
    slice.inheritedFailureOffset = -1;
    boolean hasDeadLetters = call.options().deadLetters().isPresent();
    slice.attempts.failed(offset, failed.cause(), text, failed.mayRetry() || !hasDeadLetters);
    if (!hasDeadLetters || !slice.attempts.areExhausted(offset)) {
      int used = slice.attempts.failedAttempts(offset);
      LOG.warn(
          "{} offset={} attempt {} has failed; the record is retried after a backoff",
          call.label(),
          offset,
          used,
          failed.cause());
      waitOnAnyOwner(slice, AttemptMarker.Kind.BACKOFF, call.backoffNanos(used), minWaitNanos);
    }
  }

  private void parkKey(Slice slice, Delivery.Failed failed, String reason) {
    LogRecord record = failed.batch().get(0);
    long nanos = nanosOf(Objects.requireNonNull(failed.later()));
    slice.batchLimit.recordFailed();
    slice.attempts.parked(record.offset());
    slice.inheritedFailureOffset = -1;
    slice.park(record, nanos, reason);
  }

  private static long nanosOf(RetryLaterException later) {
    long requested = TimeUnit.NANOSECONDS.convert(later.delay());
    return Math.max(Timings.TICK_NANOS, Math.min(requested, Timings.MAX_RETRY_LATER_NANOS));
  }

  private void waitAsRequested(
      Slice slice, Delivery.Failed failed, String reason, boolean isUnfit) {
    SliceBatch batch = failed.batch();
    int accepted = batch.acceptedRecords();
    if (batch.size() > 1 && Failure.of(failed.cause()).cause() instanceof BackpressureException) {
      // The batch's own writes may exceed the log's capacity. Every retry at this size would then
      // fail too, and store the first results again.
      slice.batchLimit.batchFailed(batch.size(), failed.nanos());
    } else if (accepted > 0) {
      slice.batchLimit.recordPostponed(accepted);
    } else {
      slice.batchLimit.batchPostponed(batch.size(), batch.bytes(), failed.nanos());
    }
    RetryLaterException later = Objects.requireNonNull(failed.later());
    long nanos = nanosOf(later);
    long offset = slice.position();
    if (isUnfit) {
      slice.longWait.begin(nanos);
      slice.attempts.postponed(offset, ConsumerProblem.reported(later));
      // Do not store this wait in the log. The problem is specific to this instance, so a new owner
      // need not wait.
      steps.waitFor(slice, nanos);
    } else {
      slice.attempts.waitRequested(
          offset, reason, nanos, batch.isHandledSingly() ? 1 : batch.size());
      waitOnAnyOwner(slice, AttemptMarker.Kind.POSTPONED, nanos, 0);
    }
  }

  /** Ends a wait that a resume cannot find in the log; see {@code LongWait}. */
  void endWaitIfResumed(Slice slice) {
    long offset = slice.position();
    AttemptMarker stored = slice.claim.storedMarkerAt(offset);
    if (!slice.longWait.tryEnd(stored)) {
      return;
    }
    long now = call.ports().wallMillis();
    slice.attempts.waits(offset, AttemptMarker.Kind.BACKOFF, now);
    slice.enter(Slice.IDLE);
    if (stored.isPendingWait(now) && steps.mayWrite(slice)) {
      steps.storeMarker(slice, slice.attempts.marker(offset), () -> {});
    }
  }

  /**
   * Starts to send a record to the dead-letter log if the consumer has such a log and the record
   * has no attempts left. Returns true in that case, even if the write must wait, because the
   * handler must not get the record again.
   */
  boolean tryDeadLetter(Slice slice, LogRecord record) {
    String target = call.options().deadLetters().orElse(null);
    long offset = record.offset();
    if (target == null || !slice.attempts.areExhausted(offset)) {
      return false;
    }
    List<NodeId> full =
        call.ports().port(target).map(log -> log.status().fullDisks()).orElse(List.of());
    if (!full.isEmpty()) {
      slice.attempts.postponed(
          offset,
          ConsumerProblem.at(
              offset,
              "cannot write the dead letter to log %s, because the disks of %s are full; free disk space, or skip the record"
                  .formatted(target, full)));
      steps.waitFor(slice, Timings.WRITE_NANOS);
      return true;
    }
    Throwable cause = slice.attempts.cause(offset);
    slice.enter(
        steps.write(
            Slice.Write.DEAD_LETTER,
            slice.claim.sendToDeadLetters(record, cause),
            done -> {
              deadLetters.incrementAndGet();
              LOG.error(
                  "{} offset={} sent the record to the dead-letter log {}",
                  call.label(),
                  offset,
                  target,
                  cause);
              slice.advancePast(offset);
            },
            failure -> deadLetterFailed(slice, target, failure)));
    return true;
  }

  /**
   * Handles a failed write to the dead-letter log. The write may have succeeded nevertheless, so
   * after a backoff the slice is claimed again, which reveals whether the record reached that log.
   * The record gets no new attempts.
   */
  private void deadLetterFailed(Slice slice, String target, Throwable failure) {
    long offset = slice.position();
    long nanos = Timings.WRITE_BACKOFF.delayNanos(slice.attempts.consecutiveFailures(offset) - 1L);
    slice.attempts.postponed(
        offset,
        ConsumerProblem.at(
            offset,
            "cannot write the dead letter to log %s; fix the cause, or skip the record: %s"
                .formatted(target, failure)));
    slice.restartAt(offset);
    steps.waitFor(slice, nanos, () -> steps.claim(slice, marker -> {}));
  }

  /** Handles a failed read at the slice's position. */
  void readFailed(Slice slice, Throwable cause) {
    long offset = slice.position();
    OnTrimmed onTrimmed = call.options().onTrimmed();
    if (cause instanceof OffsetTrimmedException trimmed && onTrimmed != OnTrimmed.FAIL) {
      long next = onTrimmed == OnTrimmed.EARLIEST ? trimmed.startOffset() : call.log().endOffset();
      LOG.warn("{} skips trimmed records: from={} to={}", call.label(), offset, next);
      slice.claim.keys.skipTo(next);
      slice.moveTo(next);
      slice.requestCommit();
      return;
    }
    int setbacks = slice.attempts.consecutiveFailures(offset);
    boolean isTemporary = Failure.of(cause).retry() == Failure.Retry.LATER;
    ConsumerProblem problem = slice.attempts.problem(offset);
    if (cause instanceof OffsetTrimmedException || cause instanceof CorruptedLogException) {
      problem = ConsumerProblem.at(offset, cause.toString());
    } else if (offset < call.log().endOffset()
        && (!isTemporary || setbacks >= QUIET_READ_FAILURES)) {
      problem = ConsumerProblem.of("cannot read offset %s: %s".formatted(offset, cause));
    }
    slice.attempts.postponed(offset, problem);
    slice.restartAt(offset);
    steps.waitFor(
        slice, isTemporary ? Timings.RETRY_PAUSE_NANOS : call.backoffNanos(setbacks + 1L));
  }
}
