package io.raftlog.internal.replica.log;

import io.raftlog.internal.replica.tables.PositionTable;

/**
 * The outcome of a {@code ControlRun}: a control operation such as a producer registration or an
 * offset commit.
 *
 * @param answer DONE if the run or its effect is in the log; otherwise the reason why it never will
 *     be
 * @param currentEpoch the producer's current registration or the subscription's current generation,
 *     or 0 for none. If the operation succeeded, this epoch belongs to the caller. Otherwise it
 *     belongs to the current owner, and a retry must specify it in order to replace that owner
 * @param next for a registration, the producer's next sequence; for a subscription, its committed
 *     offset
 * @param lastOffset for a registration, the offset of the producer's last record, or -1 if it has
 *     none
 */
public record ControlOutcome(
    PositionTable.Answer answer, long currentEpoch, long next, long lastOffset) {
  /** Whether the run or its effect is in the log. */
  public boolean isDone() {
    return answer == PositionTable.Answer.DONE;
  }
}
