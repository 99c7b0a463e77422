package io.raftlog.admin.internal.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record of a dead-letter log, with its cause and state.
 *
 * @param frame the application's first stack frame, if it was stored
 * @param outcome null while the dead letter is pending, and if the source log cannot tell
 * @param committedBy the consumer groups of the dead-letter log that have committed the record
 * @param failedAgainIn the groups of the dead-letter log that have dead-lettered this record again
 */
public record DeadLetterView(
    RecordView record,
    @Nullable Long sourceOffset,
    String exception,
    String rootCause,
    @Nullable String frame,
    @Nullable String instance,
    State state,
    @Nullable Outcome outcome,
    List<String> committedBy,
    List<String> failedAgainIn) {
  /**
   * What has happened to a dead letter since its record failed. A dead letter counts as pending in
   * every state except {@code REPLAYED_OR_DISCARDED}.
   */
  public enum State {
    PENDING,
    /** A consumer group of the dead-letter log has committed the record. */
    CONSUMED,
    /** A later seek redelivers the source record. */
    REDELIVERED,
    /** The source log has a different record, or none, at the source offset. */
    SOURCE_MISSING,
    REPLAYED_OR_DISCARDED
  }

  /** What became of the record of a dead letter. */
  public enum Outcome {
    /** The source log has a replayed copy. */
    REPLAYED,
    /** The source log has no copy, and no seek is known to redeliver the record. */
    DISCARDED,
    /** No copy was found, and none is needed, because a later seek redelivers the record. */
    REDELIVERED;

    /**
     * Returns a dead letter's outcome, or null if it is unknown.
     *
     * @param byCopy what the search for a copy has proved, if anything
     */
    public static @Nullable Outcome of(@Nullable Outcome byCopy, boolean isRedelivered) {
      return isRedelivered && byCopy != REPLAYED ? REDELIVERED : byCopy;
    }
  }

  /**
   * One page, which may be empty. More pages follow while {@code nextOffset} is less than {@code
   * endOffset}.
   *
   * @param causes null unless they were requested
   */
  public record Page(
      List<DeadLetterView> letters, long nextOffset, long endOffset, @Nullable Causes causes) {}

  /**
   * The number of a group's pending dead letters for each class of root cause, most frequent first.
   *
   * @param uncountedFrom the offset at which a limit stopped the count, or null if it is complete
   */
  public record Causes(List<Cause> counts, @Nullable Long uncountedFrom) {}

  /** The pending dead letters whose root cause has one class. The name is empty if unknown. */
  public record Cause(String name, long count, long firstOffset) {}
}
