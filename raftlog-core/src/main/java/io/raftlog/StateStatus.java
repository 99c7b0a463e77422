package io.raftlog;

import java.util.Optional;

/**
 * The condition of a state machine on one node, for health checks and metrics.
 *
 * @param phase what the machine does
 * @param nextOffset the first record that it has not applied; where it has stopped, if it has
 * @param lag how many committed records on this node it has not applied
 * @param snapshotOffset where the newest snapshot begins, 0 without one; a start applies the
 *     commands after it
 * @param failure why it has stopped
 * @param difference how its checksum differed from the other nodes' in the last comparison, see
 *     {@link StateOptions#compareInterval}
 */
public record StateStatus(
    Phase phase,
    long nextOffset,
    long lag,
    long snapshotOffset,
    Optional<String> failure,
    Optional<String> difference) {
  /** What a state machine does. */
  public enum Phase {
    /**
     * Waits for the log to be formed, loads a snapshot, or applies the commands after it. Calls
     * wait.
     */
    RESTORING,
    /** Applies commands, and answers queries. */
    RUNNING,
    /** Writes a snapshot. Local queries are answered; commands and linearizable queries wait. */
    SAVING,
    /** Has failed, and refuses calls. */
    STOPPED,
    /** Was closed, or its node or log has ended. */
    CLOSED
  }

  /**
   * Whether the machine has a state to answer from. {@link RaftLogNode#isReady} includes this.
   *
   * @return whether it is running or saving
   */
  public boolean isReady() {
    return phase == Phase.RUNNING || phase == Phase.SAVING;
  }
}
