package io.raftlog.internal.support;

import io.raftlog.ProblemKind;
import io.raftlog.RetryLaterException;
import io.raftlog.UnfitInstanceException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Describes why a consumer or one of its slices (the group's equivalent of partitions) is not
 * advancing, and what an operator can do.
 *
 * <p>Heartbeats and {@link io.raftlog.ConsumerStatus} carry only the text and the offset, so the
 * start of the text determines the {@link ProblemKind}. Only this class writes and reads those
 * prefixes. Other versions of raftlog read them too, so they must not change.
 *
 * @param offset the record that an operator may skip; empty if a skip could lose a good record
 * @param isBlocking false if the work continues elsewhere, the record is in a short retry, or the
 *     work will continue once the record goes to the dead-letter log
 */
public record ConsumerProblem(String text, OptionalLong offset, boolean isBlocking) {
  public static final int MAX_CHARS = 400;

  /** The space that {@link #waitingUntil} needs. */
  private static final int WAITING_UNTIL_CHARS = 80;

  private static final String WARNING = "warning: ";
  private static final String DELAYED = "waiting for the delay";
  private static final String EXAMINING = "examining slice ";
  private static final String COUNT_CHANGE = "handles all records alone, ";
  private static final String COUNT_CHANGE_WAIT = "idle until the slice count changes ";
  private static final String HUNG = "the handler has not returned for a minute";
  private static final String HUNG_BATCH = "batch of offsets ";
  private static final String RETRY_LATER = "retry later";
  private static final String UNFIT = "this instance is unfit: ";
  private static final String UNFIT_STANDBY = "leaves its slices to other instances: ";

  private static final List<Map.Entry<String, ProblemKind>> KIND_BY_PREFIX =
      List.of(
          Map.entry(WARNING, ProblemKind.WARNING),
          Map.entry(DELAYED, ProblemKind.DELAYED),
          Map.entry(EXAMINING, ProblemKind.EXAMINING),
          Map.entry(COUNT_CHANGE, ProblemKind.SLICE_COUNT_CHANGE),
          Map.entry(COUNT_CHANGE_WAIT, ProblemKind.SLICE_COUNT_CHANGE),
          Map.entry(HUNG, ProblemKind.HUNG_HANDLER),
          Map.entry(HUNG_BATCH, ProblemKind.HUNG_HANDLER),
          Map.entry(RETRY_LATER, ProblemKind.ENVIRONMENT),
          Map.entry(UNFIT, ProblemKind.INSTANCE),
          Map.entry(UNFIT_STANDBY, ProblemKind.INSTANCE));

  /**
   * The notice for a configured delay. A delay is not a fault, so it never hides another problem.
   */
  public static final ConsumerProblem DELAY =
      notice(DELAYED + " of the next record, as set with withDelay (delay in Spring)");

  /**
   * Orders problems by urgency: blocking problems first, and then by the offset of the record that
   * can be skipped, lowest first.
   */
  public static final Comparator<ConsumerProblem> URGENCY =
      Comparator.<ConsumerProblem, Boolean>comparing(problem -> !problem.isBlocking)
          .thenComparingLong(problem -> problem.offset.orElse(Long.MAX_VALUE))
          .thenComparing(DELAY::equals);

  public ConsumerProblem {
    text = text.substring(0, Math.min(text.length(), MAX_CHARS));
  }

  /**
   * Returns the kind of the problem in a consumer's status, which may come from release be8fe89e.
   */
  public static ProblemKind kindOf(String text, OptionalLong offset) {
    if (text.isEmpty()) {
      return ProblemKind.NONE;
    }
    return KIND_BY_PREFIX.stream()
        .filter(entry -> text.startsWith(entry.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(offset.isPresent() ? ProblemKind.RECORD : ProblemKind.OTHER);
  }

  public ProblemKind kind() {
    return kindOf(text, offset);
  }

  /** Creates a blocking problem that names no record to skip. */
  public static ConsumerProblem of(String text) {
    return new ConsumerProblem(text, OptionalLong.empty(), true);
  }

  /** Creates the problem for a record that blocks its slice, and that an operator may skip. */
  public static ConsumerProblem at(long offset, String text) {
    return new ConsumerProblem(text, OptionalLong.of(offset), true);
  }

  /** A problem that blocks nothing. */
  public static ConsumerProblem notice(String text) {
    return new ConsumerProblem(text, OptionalLong.empty(), false);
  }

  public static ConsumerProblem warning(String text) {
    return notice(WARNING + text);
  }

  public static ConsumerProblem examining(int slice) {
    return notice(
        EXAMINING
            + slice
            + ": its previous owner ended or lost its lease, so records are delivered one at a time in case one of them caused that");
  }

  public static ConsumerProblem awaitsCountChange(int stored, int wanted) {
    return notice(
        COUNT_CHANGE_WAIT
            + "from %s to %s. Finish the rolling update, so that all instances have the same withSlices (concurrency in Spring). If they already do, see the status of the instance that owns the slices"
                .formatted(stored, wanted));
  }

  public static ConsumerProblem countChange(String cause) {
    return notice(COUNT_CHANGE + "because it cannot change the slice count yet: " + cause);
  }

  /**
   * Creates the problem for a handler call that has not returned. Any record of a batch may be the
   * cause, so the problem names an offset to skip only if the batch has a single record.
   */
  public static ConsumerProblem hung(long firstOffset, long lastOffset) {
    String text =
        HUNG
            + ". A thread dump shows why; set withHandlerTimeout (handlerTimeout in Spring) to retry such calls";
    return firstOffset == lastOffset
        ? at(firstOffset, text)
        : of(HUNG_BATCH + "%s to %s: %s".formatted(firstOffset, lastOffset, text));
  }

  public static ConsumerProblem retryLater(long offset, String reason, boolean isBlocking) {
    String text = RETRY_LATER + " at offset %s: %s".formatted(offset, reason);
    return new ConsumerProblem(text, OptionalLong.empty(), isBlocking);
  }

  /**
   * Adds when a requested wait ends, and how to end it early. Shortens a long text to make that
   * fit.
   */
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
    return new ConsumerProblem(text.substring(0, kept) + suffix, offset, isBlocking);
  }

  /**
   * Creates the problem for a failure that the application has reported from outside a handler
   * call.
   */
  public static ConsumerProblem reported(RetryLaterException cause) {
    return of(
        (cause instanceof UnfitInstanceException ? UNFIT : RETRY_LATER + ": ")
            + cause.getMessage());
  }

  /**
   * Creates the problem for a consumer that cannot process records on this instance. The problem is
   * blocking only while the consumer still has slices.
   */
  public static ConsumerProblem unfit(String cause, boolean hasSlices) {
    return hasSlices ? of(UNFIT + cause) : notice(UNFIT_STANDBY + cause);
  }
}
