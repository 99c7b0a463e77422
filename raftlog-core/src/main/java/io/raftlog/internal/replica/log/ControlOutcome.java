package io.raftlog.internal.replica.log;

import io.raftlog.internal.replica.tables.PositionTable;

/**
 * The outcome of a control run.
 *
 * @param answer DONE when the run or its effect is in the log; otherwise the reason why it never
 *     will be
 * @param inForce the registration or generation in force: the run's own if it is done, else the one
 *     to replace; 0 for none
 * @param next of a registration the producer's next sequence; of a subscription its position
 * @param lastOffset of a registration the offset of the producer's last record, -1 when it has none
 */
public record ControlOutcome(
    PositionTable.Answer answer, long inForce, long next, long lastOffset) {
  /** Whether the run or its effect is in the log. */
  public boolean isDone() {
    return answer == PositionTable.Answer.DONE;
  }
}
