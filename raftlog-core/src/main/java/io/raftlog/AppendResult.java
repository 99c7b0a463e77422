package io.raftlog;

/**
 * The result of a successful append. The appended records are in the log, durable on a majority,
 * and visible to reads on this node.
 *
 * @param offset the first record's offset. The other records of a list follow it without a gap,
 *     unless they are duplicates of records that were appended one by one. {@link #OFFSET_UNKNOWN}
 *     only if a {@link Producer} had to resend the record so late that the log no longer remembered
 *     its offset
 * @param timestamp when the leader appended the record, by its wall clock, in milliseconds since
 *     1970; 0 if the offset is unknown
 * @param outcome whether this call appended the record, or an earlier one
 */
public record AppendResult(long offset, long timestamp, Outcome outcome) {
  /**
   * The offset of a record that a {@link Producer} resent after the log had forgotten its offset.
   */
  public static final long OFFSET_UNKNOWN = -1;

  /** Whether this call or an earlier call appended the record. Both outcomes are successes. */
  public enum Outcome {
    /**
     * This call appended the record. This outcome is also reported for a duplicate if the node
     * itself had to resend the append, because a response was late or the leader was lost: the
     * stored record may then come from the node's own first attempt. In either case, the record is
     * in the log exactly once.
     */
    APPENDED,
    /**
     * The record was already in the log. Nothing was stored, and the offset is the original one.
     */
    DUPLICATE
  }
}
