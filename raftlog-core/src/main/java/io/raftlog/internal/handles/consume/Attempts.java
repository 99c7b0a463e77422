package io.raftlog.internal.handles.consume;

import io.raftlog.internal.support.ConsumerProblem;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Counts the attempts for a slice's next record, across owners. Owned by the consumer's serial
 * tasks.
 *
 * <p>Healthy records cost no write, so a crash does not reveal its cause immediately:
 *
 * <ol>
 *   <li>An owner that claims a slice with a backlog notes that it is working.
 *   <li>If the next owner finds that note at the same offset, the slice is suspect.
 *   <li>That owner delivers the next records one at a time, and stores each attempt before the
 *       call.
 *   <li>An owner that finds such an attempt knows that the process ended during that record.
 * </ol>
 *
 * <p>A network failure can make a slice suspect too. A batch handler with slow calls would then
 * fall far behind, so it gets small batches after the first records. If such a batch ends the
 * process, the next owner delivers all its records one at a time.
 */
final class Attempts {
  /** How many records are suspect after a crash, unless a batch has more. */
  private static final int SUSPECT_RECORDS = 256;

  /**
   * The maximum size of a batch of suspect records. At least this many are first delivered one at a
   * time.
   */
  private static final int SMALL_BATCH = 16;

  /** The handler's total time for suspect records after which it gets small batches. */
  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Suspect records first run concurrently, so one crash does not single out a record. */
  private static final int MIN_CRASHES = 2;

  /**
   * The history of one record.
   *
   * @param used the failed attempts
   * @param setbacks all failures in a row, including those that use no attempt
   * @param cause the last failure of the handler; null if the last attempt ended its process
   */
  private record Tried(
      long offset,
      int used,
      int setbacks,
      @Nullable Throwable cause,
      @Nullable ConsumerProblem problem) {}

  private final ConsumeCall call;
  private Tried last = new Tried(-1, 0, 0, null, null);

  /** Records before this offset are delivered one at a time, because their batch failed. */
  private long singlyUntil;

  /** Only records before this offset can be suspect. */
  private long suspectUntil;

  /** The suspect records that have succeeded, and the time that they took. */
  private int cleared;

  private long clearedNanos;

  Attempts(ConsumeCall call) {
    this.call = call;
  }

  private Tried at(long offset) {
    return last.offset == offset ? last : new Tried(offset, 0, 0, null, null);
  }

  /** Continues the count of the previous owner. */
  void inherit(AttemptNote note, long offset) {
    if (note.kind() != AttemptNote.Kind.CLEAN) {
      suspectBacklog();
    }
    if (note.kind() == AttemptNote.Kind.CALLING) {
      String text =
          "the process ended during attempt %s of this record; fix the handler, or skip the record"
              .formatted(note.attempts());
      last =
          new Tried(
              offset,
              note.attempts(),
              0,
              null,
              note.attempts() < MIN_CRASHES ? null : failure(offset, text));
    } else if (note.attempts() > 0) {
      singlyUntil = offset + 1; // in a batch, its failure would not count
      // This instance may have a corrected handler, so it gets at least one attempt.
      String text = "the record failed %s times on previous owners".formatted(note.attempts());
      last =
          new Tried(
              offset,
              Math.min(note.attempts(), call.options().attempts() - 1),
              0,
              new IllegalStateException(text),
              failure(offset, text));
    }
  }

  /** Examines the next records one at a time, here or on the next owner. */
  void suspectBacklog() {
    suspectUntil = call.log().endOffset();
    cleared = 0;
    clearedNanos = 0;
  }

  boolean isSuspect(long offset) {
    return offset < suspectUntil
        && cleared < Math.max(SUSPECT_RECORDS, call.handling().maxRecords());
  }

  /** Returns the maximum number of suspect records for the next handler call. */
  int suspectsPerCall(long offset) {
    boolean isSlow = cleared >= SMALL_BATCH && clearedNanos >= SLOW_NANOS;
    return isSlow && offset >= singlyUntil && used(offset) == 0
        ? Math.min(SMALL_BATCH, call.handling().maxRecords())
        : 1;
  }

  void suspectsSucceeded(int records, long nanos) {
    cleared += records;
    clearedNanos += nanos;
  }

  /** Whether the last attempt for a record ended its process. */
  boolean hasCrashed(long offset) {
    return last.offset == offset && last.used > 0 && last.cause == null;
  }

  int used(long offset) {
    return last.offset == offset ? last.used : 0;
  }

  int setbacks(long offset) {
    return at(offset).setbacks;
  }

  boolean areExhausted(long offset) {
    int limit = call.options().attempts();
    return used(offset)
        >= (hasCrashed(offset)
            ? Math.max(MIN_CRASHES, Math.min(limit, AttemptNote.MAX_ATTEMPTS))
            : limit);
  }

  /** The failure that a record's dead letter names. */
  Throwable cause(long offset) {
    return Objects.requireNonNullElseGet(
        at(offset).cause,
        () ->
            new IllegalStateException(
                "the consumer's process ended while it was handling this record, in attempt %s"
                    .formatted(used(offset))));
  }

  /** Counts a failed call with one record. A failure that must not be retried uses all attempts. */
  void failed(long offset, Throwable cause, String text, boolean mayRetry) {
    last =
        new Tried(
            offset,
            mayRetry ? used(offset) + 1 : call.options().attempts(),
            setbacks(offset) + 1,
            cause,
            failure(offset, text));
  }

  private ConsumerProblem failure(long offset, String text) {
    return new ConsumerProblem(
        text, OptionalLong.of(offset), call.options().deadLetters().isEmpty());
  }

  /** Notes a failure that uses no attempt. */
  void postponed(long offset, @Nullable ConsumerProblem problem) {
    Tried before = at(offset);
    last = new Tried(offset, before.used, before.setbacks + 1, before.cause, problem);
  }

  void batchFailed(SliceBatch batch) {
    singlyUntil = batch.lastOffset() + 1;
  }

  long singlyUntil() {
    return singlyUntil;
  }

  @Nullable ConsumerProblem problem(long offset) {
    return last.offset == offset ? last.problem : null;
  }

  /** What the next owner must know, while no call is running. */
  AttemptNote note(long offset) {
    AttemptNote.Kind kind = isSuspect(offset) ? AttemptNote.Kind.WORKING : AttemptNote.Kind.CLEAN;
    return new AttemptNote(hasCrashed(offset) ? AttemptNote.Kind.CALLING : kind, used(offset));
  }
}
