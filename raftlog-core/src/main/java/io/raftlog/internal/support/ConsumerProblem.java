package io.raftlog.internal.support;

import io.raftlog.ProblemKind;
import io.raftlog.RetryLaterException;
import io.raftlog.UnfitInstanceException;
import java.time.Instant;
import java.util.Comparator;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a consumer or one of its slices (the group's equivalent of partitions) is not
 * advancing, and what an operator can do.
 *
 * @param offset the record that an operator may skip; empty if a skip could lose a good record
 * @param isBlocking false if the work continues elsewhere, the record is in a short retry, or the
 *     work will continue once the record goes to the dead-letter log
 */
public record ConsumerProblem(
    ProblemKind kind, String text, OptionalLong offset, boolean isBlocking) {
  public static final int MAX_CHARS = 400;

  private static final String UNFIT = "this instance is unfit: ";

  /** The space that {@link #waitingUntil} needs. */
  private static final int WAITING_UNTIL_CHARS = 80;

  /**
   * The notice for a configured delay. A delay is not a fault, so it never hides another problem.
   */
  public static final ConsumerProblem DELAY =
      notice(
          ProblemKind.DELAYED,
          "waiting for the delay of the next record, as set with withDelay (delay in Spring)");

  /**
   * Orders problems by urgency: blocking problems first, and then by the offset of the record that
   * can be skipped, lowest first.
   */
  public static final Comparator<ConsumerProblem> URGENCY =
      Comparator.<ConsumerProblem, Boolean>comparing(problem -> !problem.isBlocking)
          .thenComparingLong(problem -> problem.offset.orElse(Long.MAX_VALUE))
          .thenComparing(problem -> problem.kind == ProblemKind.WAITING_KEYS)
          .thenComparing(DELAY::equals);

  public ConsumerProblem {
    text = text.substring(0, Math.min(text.length(), MAX_CHARS));
  }

  /** Creates a blocking problem that names no record to skip. */
  public static ConsumerProblem of(String text) {
    return blocking(ProblemKind.OTHER, text);
  }

  private static ConsumerProblem blocking(ProblemKind kind, String text) {
    return new ConsumerProblem(kind, text, OptionalLong.empty(), true);
  }

  /** Creates the problem for a record that blocks its slice, and that an operator may skip. */
  public static ConsumerProblem at(long offset, String text) {
    return new ConsumerProblem(ProblemKind.RECORD, text, OptionalLong.of(offset), true);
  }

  /** A problem that blocks nothing. */
  public static ConsumerProblem notice(String text) {
    return notice(ProblemKind.OTHER, text);
  }

  private static ConsumerProblem notice(ProblemKind kind, String text) {
    return new ConsumerProblem(kind, text, OptionalLong.empty(), false);
  }

  public static ConsumerProblem warning(String text) {
    return notice(ProblemKind.WARNING, "warning: " + text);
  }

  public static ConsumerProblem examining(int slice) {
    return notice(
        ProblemKind.EXAMINING,
        "examining slice "
            + slice
            + ": its previous owner ended or lost its lease, so records are delivered one at a time in case one of them caused that");
  }

  public static ConsumerProblem awaitsCountChange(int stored, int wanted) {
    return notice(
        ProblemKind.SLICE_COUNT_CHANGE,
        "idle until the slice count changes from %s to %s. Finish the rolling update, so that all instances have the same withSlices (concurrency in Spring). If they already do, see the status of the instance that owns the slices"
            .formatted(stored, wanted));
  }

  public static ConsumerProblem countChange(String cause) {
    return notice(
        ProblemKind.SLICE_COUNT_CHANGE,
        "handles all records alone, because it cannot change the slice count yet: " + cause);
  }

  /**
   * Creates the problem for a handler call that has not returned. Any record of a batch may be the
   * cause, so the problem names an offset to skip only if the batch has a single record.
   */
  public static ConsumerProblem hung(long firstOffset, long lastOffset) {
    String text =
        "the handler has not returned for a minute. A thread dump shows why; set withHandlerTimeout (handlerTimeout in Spring) to retry such calls";
    return firstOffset == lastOffset
        ? new ConsumerProblem(ProblemKind.HUNG_HANDLER, text, OptionalLong.of(firstOffset), true)
        : blocking(
            ProblemKind.HUNG_HANDLER,
            "batch of offsets %s to %s: %s".formatted(firstOffset, lastOffset, text));
  }

  public static ConsumerProblem retryLater(long offset, String reason, boolean isBlocking) {
    String text = "retry later at offset %s: %s".formatted(offset, reason);
    return new ConsumerProblem(ProblemKind.ENVIRONMENT, text, OptionalLong.empty(), isBlocking);
  }

  /**
   * Creates the problem for a slice's waiting keys, given the oldest one's offset and reason. The
   * problem is blocking only if no further key can wait.
   *
   * @param limit why no further key can wait, or null
   */
  public static ConsumerProblem waitingKeys(
      long offset, String reason, int slice, int keys, @Nullable String limit) {
    boolean isFull = limit != null;
    String suffix =
        isFull
            ? "; %s keys wait in slice %s, which takes no new records, because %s. Fix the cause; to retry the keys now, pause and resume the group"
            : keys == 1
                ? "; %s key waits in slice %s, and its other keys continue"
                : "; %s keys wait in slice %s, and its other keys continue";
    ConsumerProblem problem =
        isFull
            ? retryLater(offset, reason, true)
            : notice(
                ProblemKind.WAITING_KEYS,
                "retry later for a key at offset %s: %s".formatted(offset, reason));
    return problem.withSuffix(suffix.formatted(keys, slice, limit), MAX_CHARS);
  }

  /** Adds when a long wait ends, and how to end it early. Shortens a long text to make that fit. */
  public ConsumerProblem waitingUntil(long dueMillis) {
    return withSuffix(
        " (waiting until %s; to retry now, pause and resume the group)"
            .formatted(Instant.ofEpochSecond(dueMillis / 1_000)),
        MAX_CHARS);
  }

  /** Adds the size of a postponed batch, which may be the reason why the handler never succeeds. */
  public ConsumerProblem withBatchSize(int records) {
    return withSuffix(
        "; the batch has %s records; if that is too many, lower withMaxBatch (maxBatch in Spring)"
            .formatted(records),
        MAX_CHARS - WAITING_UNTIL_CHARS);
  }

  private ConsumerProblem withSuffix(String suffix, int maxChars) {
    int kept = Math.min(text.length(), maxChars - suffix.length());
    return new ConsumerProblem(kind, text.substring(0, kept) + suffix, offset, isBlocking);
  }

  /**
   * Creates the problem for a failure that the application has reported from outside a handler
   * call.
   */
  public static ConsumerProblem reported(RetryLaterException cause) {
    return cause instanceof UnfitInstanceException
        ? blocking(ProblemKind.INSTANCE, UNFIT + cause.getMessage())
        : blocking(ProblemKind.ENVIRONMENT, "retry later: " + cause.getMessage());
  }

  /**
   * Creates the problem for a consumer that cannot process records on this instance. The problem is
   * blocking only while the consumer still has slices.
   */
  public static ConsumerProblem unfit(String cause, boolean hasSlices) {
    return hasSlices
        ? blocking(ProblemKind.INSTANCE, UNFIT + cause)
        : notice(ProblemKind.INSTANCE, "leaves its slices to other instances: " + cause);
  }
}
