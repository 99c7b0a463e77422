package io.raftlog.internal.consumer.failures;

import io.raftlog.ProblemKind;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.shared.Causes;
import io.raftlog.internal.support.ConsumerProblem;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Counts the delivery attempts for the next record of a {@code Slice}, including the attempts made
 * by the slice's earlier owners. Used only by the serial tasks of its {@code GroupConsumer}.
 *
 * <p>Successful attempts are not written to the log, so finding the record that crashes a process
 * takes several steps:
 *
 * <ol>
 *   <li>An owner that claims a slice with a backlog stores an {@link AttemptMarker} that says it is
 *       working.
 *   <li>If the next owner finds that marker at the same offset, the slice is suspect: one of its
 *       next records may have caused a crash.
 *   <li>That owner delivers the next records one at a time, and stores each attempt before the
 *       call.
 *   <li>An owner that finds such an attempt knows that the previous owner ended or lost its lease
 *       during that record. Both count as a <i>crash</i>, because a record can also freeze a
 *       process.
 * </ol>
 *
 * <p>A network failure can make a slice suspect too. A batch handler with slow calls would then
 * fall far behind, so it gets small batches once it has spent {@link Timings#SLOW_HANDLER_NANOS} on
 * the first records. If such a batch ends the process, the next owner delivers all its records one
 * at a time. Once the markers have taken {@link Timings#SLOW_NANOS}, each further marker covers as
 * many records as have succeeded so far, in any number of deliveries. The examination then ends
 * after a few more writes, and each crash still halves the distance to its record.
 *
 * <p>The suspicion against a record ends when a call with it returns or throws. A close that stops
 * waiting for a call still stores a clean marker, provided that a majority is running.
 */
public final class Attempts {
  /** The number of records that are suspect after a crash, or the batch size if that is larger. */
  private static final int SUSPECT_RECORDS = 256;

  /**
   * The maximum size of a batch of suspect records. Such batches are used only after this many
   * suspect records have succeeded one at a time.
   */
  private static final int SMALL_BATCH = 16;

  /**
   * The minimum number of crashes during a record's handler call before the record is considered
   * their cause. One crash is not enough, because suspect records of several slices run
   * concurrently at first.
   */
  private static final int MIN_CRASHES = 2;

  /**
   * A record blocks its slice when the handler has requested this many waits for it. Without a
   * dead-letter log, it also blocks after at most this many failed attempts.
   */
  private static final int BLOCKING_FAILURES = 5;

  /** How the last handler call with a record ended. */
  private enum Ending {
    /** This owner has made no call, and knows of no crash. */
    UNKNOWN,
    /** An earlier owner ended or lost its lease during the call. */
    CRASHED,
    /**
     * The handler threw or timed out on this owner without crashing the process, so the record is
     * not suspected of causing a crash.
     */
    SURVIVED
  }

  /** The history of one record. */
  private static final class RecordHistory {
    final long offset;
    Ending ending = Ending.UNKNOWN;

    /** The number of failed attempts. */
    int failedAttempts;

    /** The number of consecutive failures, including those that do not count as an attempt. */
    int consecutiveFailures;

    /** The number of waits that this owner's handler has requested. */
    int requestedWaits;

    /** The exception of the last failed attempt. */
    @Nullable Throwable cause;

    /** The class name of the root cause of {@link #cause}. */
    String rootCause = "";

    @Nullable ConsumerProblem problem;

    /** The kind of the last wait that the next owner must continue, and when that wait ends. */
    AttemptMarker.Kind waitKind = AttemptMarker.Kind.BACKOFF;

    long dueMillis;

    RecordHistory(long offset) {
      this.offset = offset;
    }
  }

  private final ConsumeCall call;
  private RecordHistory last = new RecordHistory(-1);

  /** Only records before this offset can be suspect. */
  private long suspectUntil;

  /** The number of suspect records that have succeeded, and the time that they took. */
  private int succeededSuspects;

  private long succeededSuspectsNanos;

  /** The total time spent on storing attempts in the log before suspect records were delivered. */
  private long markerWriteNanos;

  /** No further marker is needed until this many suspect records have succeeded. */
  private int coveredSuspects;

  public Attempts(ConsumeCall call) {
    this.call = call;
  }

  /**
   * Discards the history of a record whose key begins to wait. The call counts as a success of a
   * suspect record, or every retry of the key would store its attempt in the log.
   */
  public void parked(long offset) {
    succeededSuspects += isExamining(offset) ? 1 : 0;
    last = new RecordHistory(-1);
  }

  /** Whether the slice must stay at a record that has failed, or that it could not read. */
  public boolean isFailing(long offset) {
    return problem(offset) != null || hasCrashed(offset);
  }

  /** Returns the history of a record, and discards the history of any other record. */
  private RecordHistory at(long offset) {
    if (last.offset != offset) {
      last = new RecordHistory(offset);
    }
    return last;
  }

  /**
   * Continues from the marker of the slice's previous owner: restores the record's attempt count,
   * and marks the next records as suspect if that owner may have crashed.
   */
  public void inherit(AttemptMarker marker, long offset) {
    RecordHistory tried = at(offset);
    if (marker.kind() == AttemptMarker.Kind.WORKING
        || marker.kind() == AttemptMarker.Kind.CALLING) {
      suspectUntil = call.log().endOffset();
    }
    if (marker.kind() == AttemptMarker.Kind.CALLING) {
      String text =
          "the process ended or lost its lease during attempt %s of this record; check that instance for restarts, long pauses and network faults. Only if the record causes them, fix the handler or skip the record"
              .formatted(marker.attempts());
      tried.ending = Ending.CRASHED;
      tried.failedAttempts = marker.attempts();
      tried.problem = marker.attempts() < MIN_CRASHES ? null : failure(offset, text, false);
    } else if (marker.attempts() > 0) {
      // Allow at least one more attempt, because this instance may have a corrected handler.
      tried.failedAttempts = Math.min(marker.attempts(), call.options().attempts() - 1);
      tried.problem =
          failure(
              offset,
              "the record failed in attempt %s on a previous owner, whose log names the exception"
                  .formatted(marker.attempts()),
              isShortRetry(tried, marker.attempts()));
    }
    if (marker.kind() == AttemptMarker.Kind.POSTPONED) {
      long millis = marker.dueMillis() - call.ports().wallMillis();
      tried.problem =
          retryLater(
              tried,
              "the previous owner's handler has requested a wait",
              TimeUnit.MILLISECONDS.toNanos(millis));
    }
  }

  /**
   * Whether the slice is still looking for a record that may have crashed its previous owner. Its
   * records are then delivered alone or in small batches.
   */
  public boolean isExamining(long offset) {
    return offset < suspectUntil
        && succeededSuspects < Math.max(SUSPECT_RECORDS, call.handling().maxRecords());
  }

  /**
   * Whether the attempt must be stored before the handler gets this record, because it may crash
   * the process.
   */
  public boolean isSuspect(long offset) {
    return isExamining(offset)
        && succeededSuspects >= coveredSuspects
        && !(last.offset == offset && last.ending == Ending.SURVIVED);
  }

  /**
   * Marks a record as no longer suspect, because its handler call failed without crashing the
   * process.
   */
  public void survived(long offset) {
    RecordHistory tried = at(offset);
    if (tried.ending == Ending.CRASHED) {
      // Leave at least one attempt, so that the earlier crashes alone do not send the record to the
      // dead-letter log.
      tried.failedAttempts = Math.min(tried.failedAttempts, call.options().attempts() - 1);
    }
    tried.ending = Ending.SURVIVED;
  }

  /** Returns the maximum number of suspect records for the next handler call. */
  public int suspectsPerCall(long offset) {
    if (succeededSuspects < coveredSuspects && failedAttempts(offset) == 0) {
      return coveredSuspects - succeededSuspects;
    }
    if (succeededSuspects < SMALL_BATCH || !isSuspect(offset) || failedAttempts(offset) > 0) {
      return 1;
    }
    if (markerWriteNanos >= Timings.SLOW_HANDLER_NANOS) {
      // Storing each attempt takes too long on this network. Use small batches, even if the handler
      // accepts only one record per call.
      return SMALL_BATCH;
    }
    return succeededSuspectsNanos >= Timings.SLOW_HANDLER_NANOS
        ? Math.min(SMALL_BATCH, call.handling().maxRecords())
        : 1;
  }

  /** Returns the marker to store before a delivery that begins with a suspect record. */
  public AttemptMarker markerForDelivery(long offset, int records) {
    return records > 1 || sharesMarkers()
        ? new AttemptMarker(AttemptMarker.Kind.WORKING, 0)
        : new AttemptMarker(AttemptMarker.Kind.CALLING, failedAttempts(offset) + 1);
  }

  private boolean sharesMarkers() {
    return succeededSuspects >= SMALL_BATCH && markerWriteNanos >= Timings.SLOW_NANOS;
  }

  public void markerStored(long nanos) {
    if (sharesMarkers()) {
      coveredSuspects = 2 * succeededSuspects;
    }
    markerWriteNanos += nanos;
  }

  /** Counts the handled records of a delivery that began at an offset, if they were examined. */
  public void succeeded(long offset, int records, long nanos) {
    if (isExamining(offset)) {
      succeededSuspects += records;
      succeededSuspectsNanos += nanos;
    }
  }

  /** Whether the process ended or lost its lease during the last attempt for a record. */
  public boolean hasCrashed(long offset) {
    return last.offset == offset && last.ending == Ending.CRASHED;
  }

  public int failedAttempts(long offset) {
    return last.offset == offset ? last.failedAttempts : 0;
  }

  public int consecutiveFailures(long offset) {
    return last.offset == offset ? last.consecutiveFailures : 0;
  }

  /** Whether the record goes to the dead-letter log if its next attempt fails. */
  public boolean isLastAttempt(long offset) {
    return call.options().deadLetters().isPresent()
        && failedAttempts(offset) + 1 >= call.options().attempts();
  }

  public boolean areExhausted(long offset) {
    int limit = call.options().attempts();
    return failedAttempts(offset)
        >= (hasCrashed(offset)
            ? Math.max(MIN_CRASHES, Math.min(limit, AttemptMarker.MAX_ATTEMPTS))
            : limit);
  }

  /** Returns the exception to report in the headers of the dead-letter record. */
  public Throwable cause(long offset) {
    return Objects.requireNonNullElseGet(
        at(offset).cause,
        () ->
            new IllegalStateException(
                "the consumer's process ended or lost its lease while it was handling this record, in attempt %s"
                    .formatted(failedAttempts(offset))));
  }

  /**
   * Counts a failed handler call that had a single record. A failure that must not be retried uses
   * up all remaining attempts.
   */
  public void failed(long offset, Throwable cause, String text, boolean mayRetry) {
    RecordHistory tried = at(offset);
    tried.failedAttempts = mayRetry ? tried.failedAttempts + 1 : call.options().attempts();
    tried.cause = cause;
    tried.rootCause = Causes.rootOf(cause).getClass().getName();
    postponed(offset, failure(offset, text, isShortRetry(tried, tried.failedAttempts)));
  }

  /**
   * Whether a failed record will be retried soon and may well succeed, so that it needs no operator
   * yet. A record that has been reported as blocking stays blocking.
   */
  private boolean isShortRetry(RecordHistory tried, int failures) {
    ConsumerProblem previous = tried.problem;
    boolean wasBlocking =
        previous != null && previous.isBlocking() && previous.offset().isPresent();
    return !wasBlocking
        && failures < Math.min(BLOCKING_FAILURES, call.options().attempts())
        && call.backoffNanos(failures) < Timings.SLOW_NANOS;
  }

  private ConsumerProblem failure(long offset, String text, boolean isShortRetry) {
    return new ConsumerProblem(
        ProblemKind.RECORD,
        text,
        OptionalLong.of(offset),
        !isShortRetry && call.options().deadLetters().isEmpty());
  }

  /**
   * Records that the handler has requested a wait, which does not count as an attempt.
   *
   * @param records the number of records that the application received in the postponed call
   */
  public void waitRequested(long offset, String reason, long nanos, int records) {
    RecordHistory tried = at(offset);
    tried.requestedWaits++;
    ConsumerProblem problem = retryLater(tried, reason, nanos);
    boolean mayBeTooLarge = problem.isBlocking() && records > BatchLimit.SMALL_BATCH;
    postponed(offset, mayBeTooLarge ? problem.withBatchSize(records) : problem);
  }

  /** Describes a requested wait, which blocks unless it is {@linkplain #isShortRetry short}. */
  private static ConsumerProblem retryLater(RecordHistory tried, String reason, long nanos) {
    boolean isBlocking =
        (tried.problem != null && tried.problem.isBlocking())
            || tried.requestedWaits >= BLOCKING_FAILURES
            || nanos >= Timings.SLOW_NANOS;
    return ConsumerProblem.retryLater(tried.offset, reason, isBlocking);
  }

  /** Records a failure that does not count as an attempt. */
  public void postponed(long offset, @Nullable ConsumerProblem problem) {
    RecordHistory tried = at(offset);
    tried.consecutiveFailures++;
    tried.problem = problem;
  }

  /** Remembers a wait that the next owner must continue. */
  public void waits(long offset, AttemptMarker.Kind kind, long dueMillis) {
    RecordHistory tried = at(offset);
    tried.waitKind = kind;
    tried.dueMillis = dueMillis;
  }

  /** Returns the wall-clock time at which a record's last wait ends, or 0 if it has had none. */
  public long dueMillis(long offset) {
    return last.offset == offset ? last.dueMillis : 0;
  }

  public String rootCause(long offset) {
    return last.offset == offset ? last.rootCause : "";
  }

  public @Nullable ConsumerProblem problem(long offset) {
    return last.offset == offset ? last.problem : null;
  }

  /** Returns the marker to store for the next owner while no handler call is running. */
  public AttemptMarker marker(long offset) {
    int used = failedAttempts(offset);
    if (hasCrashed(offset)) {
      return new AttemptMarker(AttemptMarker.Kind.CALLING, used);
    }
    boolean isWaiting = last.offset == offset && last.dueMillis > call.ports().wallMillis();
    if (!isWaiting && isExamining(offset)) {
      return new AttemptMarker(AttemptMarker.Kind.WORKING, used);
    }
    // Store the due time even if it has passed. Without it, the next owner would wait for the whole
    // backoff a second time.
    return isWaiting || used > 0
        ? new AttemptMarker(last.waitKind, used, last.dueMillis)
        : AttemptMarker.NONE;
  }
}
