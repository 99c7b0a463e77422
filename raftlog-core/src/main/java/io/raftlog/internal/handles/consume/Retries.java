package io.raftlog.internal.handles.consume;

import io.raftlog.CorruptedLogException;
import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.NodeId;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.OnTrimmed;
import io.raftlog.RetryLaterException;
import io.raftlog.UnfitInstanceException;
import io.raftlog.internal.support.Backoff;
import io.raftlog.internal.support.ConsumerProblem;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what follows a failure of a slice: a retry, a wait or a dead letter. Owned by the
 * consumer's serial tasks; any thread may read the counts.
 */
final class Retries {
  private static final Logger LOG = LoggerFactory.getLogger(Retries.class);
  private static final Backoff DEAD_LETTER_BACKOFF = Backoff.ofMillis(200, 5_000);
  private static final long MAX_RETRY_LATER_NANOS = TimeUnit.DAYS.toNanos(1);

  /** After a handler timeout, the leader gets this time to assign the slice to another instance. */
  private static final long HANDOVER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** This many temporary read failures in a row are not reported. */
  private static final int QUIET_READ_FAILURES = 10;

  final AtomicLong failures = new AtomicLong();
  final AtomicLong deadLetters = new AtomicLong();

  private final ConsumeCall call;
  private final SliceSteps steps;

  Retries(ConsumeCall call, SliceSteps steps) {
    this.call = call;
    this.steps = steps;
  }

  /** Without a dead-letter log, a record that keeps crashing waits, so that it can be skipped. */
  void inherit(Slice slice, AttemptNote note) {
    slice.attempts.inherit(note, slice.position);
    if (slice.attempts.hasCrashed(slice.position)) {
      LOG.warn(
          "{} offset={} the previous owner ended during attempt {} of this record",
          call.label(),
          slice.position,
          note.attempts());
      if (call.options().deadLetters().isEmpty() && slice.attempts.areExhausted(slice.position)) {
        steps.waitFor(slice, call.options().maxBackoff().toNanos());
      }
    } else if (slice.attempts.isSuspect(slice.position)) {
      LOG.info(
          "{} offset={} an earlier owner ended before it committed; the next records are delivered one at a time, in case one of them caused that",
          call.label(),
          slice.position);
    }
  }

  void handlerFailed(Slice slice, Delivery.Failed failed) {
    RetryLaterException later = failed.later();
    if (later == null) {
      count(slice, failed, failed.cause().getClass().getName(), 0);
      return;
    }
    slice.attempts.postponed(
        slice.position,
        later instanceof UnfitInstanceException
            ? ConsumerProblem.reported(later)
            : ConsumerProblem.retryLater(slice.position, String.valueOf(later.getMessage())));
    long nanos = TimeUnit.NANOSECONDS.convert(later.delay());
    steps.waitFor(slice, Math.max(Consumers.TICK_NANOS, Math.min(nanos, MAX_RETRY_LATER_NANOS)));
  }

  void timedOut(Slice slice, SliceBatch batch) {
    String text =
        "the handler exceeded its timeout of %s ms"
            .formatted(call.options().handlerTimeout().orElseThrow().toMillis());
    if (batch.size() > 1) {
      slice.attempts.suspectBacklog();
    }
    count(
        slice,
        new Delivery.Failed(batch, new TimeoutException(text), true, null),
        text,
        HANDOVER_NANOS);
  }

  private void count(Slice slice, Delivery.Failed failed, String text, long minWaitNanos) {
    failures.incrementAndGet();
    long offset = slice.position;
    if (failed.batch().size() > 1) {
      slice.attempts.batchFailed(failed.batch());
      LOG.warn(
          "{} offset={} a batch has failed; its records are redelivered one at a time",
          call.label(),
          offset,
          failed.cause());
      steps.waitFor(slice, Math.max(minWaitNanos, call.backoffNanos(1)));
      return;
    }
    boolean hasDeadLetters = call.options().deadLetters().isPresent();
    slice.attempts.failed(offset, failed.cause(), text, failed.mayRetry() || !hasDeadLetters);
    if (!hasDeadLetters || !slice.attempts.areExhausted(offset)) {
      int used = slice.attempts.used(offset);
      LOG.warn(
          "{} offset={} attempt {} has failed; the record is retried after a backoff",
          call.label(),
          offset,
          used,
          failed.cause());
      steps.waitFor(slice, Math.max(minWaitNanos, call.backoffNanos(used)));
    }
  }

  /**
   * Sends a record to the dead-letter log if it has no attempts left, and returns whether it has
   * none.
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
      steps.waitFor(slice, TimeUnit.SECONDS.toNanos(1));
      return true;
    }
    Throwable cause = slice.attempts.cause(offset);
    slice.restartAt(offset);
    slice.state =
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
              slice.moveTo(offset + 1);
              slice.claim.committed(offset + 1);
            },
            failure -> deadLetterFailed(slice, target, failure));
    return true;
  }

  /**
   * The dead letter may be in the log. A new claim finds that out, and the attempts stay used up.
   */
  private void deadLetterFailed(Slice slice, String target, Throwable failure) {
    long offset = slice.position;
    long nanos = DEAD_LETTER_BACKOFF.delayNanos(slice.attempts.setbacks(offset) - 1L);
    slice.attempts.postponed(
        offset,
        ConsumerProblem.at(
            offset,
            "cannot write the dead letter to log %s; fix the cause, or skip the record: %s"
                .formatted(target, failure)));
    steps.waitFor(slice, nanos, () -> steps.claim(slice, note -> {}));
  }

  /** Handles a failed read at the slice's position. */
  void readFailed(Slice slice, Throwable cause) {
    long offset = slice.position;
    OnTrimmed onTrimmed = call.options().onTrimmed();
    if (cause instanceof OffsetTrimmedException trimmed && onTrimmed != OnTrimmed.FAIL) {
      long next = onTrimmed == OnTrimmed.EARLIEST ? trimmed.startOffset() : call.log().endOffset();
      LOG.warn("{} skips trimmed records: from={} to={}", call.label(), offset, next);
      slice.moveTo(next);
      slice.isCommitDue = true;
      return;
    }
    int setbacks = slice.attempts.setbacks(offset);
    boolean isTemporary = Failure.of(cause).retry() == Failure.Retry.LATER;
    ConsumerProblem problem = slice.attempts.problem(offset);
    if (cause instanceof OffsetTrimmedException || cause instanceof CorruptedLogException) {
      problem = ConsumerProblem.at(offset, cause.toString());
    } else if (offset < call.log().endOffset()
        && (!isTemporary || setbacks >= QUIET_READ_FAILURES)) {
      problem = ConsumerProblem.of("cannot read offset %s: %s".formatted(offset, cause));
    }
    slice.attempts.postponed(offset, problem);
    steps.waitFor(slice, isTemporary ? 2 * Consumers.TICK_NANOS : call.backoffNanos(setbacks + 1L));
  }
}
