package io.raftlog;

import java.time.Duration;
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
 * @param delay about how long a committed command or a query waits for it. It grows while the
 *     machine is behind, restores or saves, and while the application's code hangs
 * @param snapshotFailure why the last snapshot was not written, on any node; empty once a later one
 *     is. The log is not trimmed meanwhile
 */
public record StateStatus(
    Phase phase,
    long nextOffset,
    long lag,
    long snapshotOffset,
    Optional<String> failure,
    Optional<String> difference,
    Duration delay,
    Optional<String> snapshotFailure) {
  /** A machine is not ready while its {@link #delay} is at least this: 2 seconds. */
  public static final Duration MAX_DELAY = Duration.ofSeconds(2);

  /** What a state machine does. */
  public enum Phase {
    /** Waits for a leader, loads a snapshot, or applies the commands after it. Calls wait. */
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
   * Creates a status without a delay and without a failed snapshot.
   *
   * @param phase what the machine does
   * @param nextOffset the first record that it has not applied
   * @param lag how many committed records it has not applied
   * @param snapshotOffset where the newest snapshot begins
   * @param failure why it has stopped
   * @param difference how its checksum differed
   */
  public StateStatus(
      Phase phase,
      long nextOffset,
      long lag,
      long snapshotOffset,
      Optional<String> failure,
      Optional<String> difference) {
    this(
        phase,
        nextOffset,
        lag,
        snapshotOffset,
        failure,
        difference,
        Duration.ZERO,
        Optional.empty());
  }

  /**
   * Whether the machine has a state to answer from, and keeps up. {@link RaftLogNode#isReady}
   * includes this.
   *
   * @return whether it is running or saving, with a delay below {@link #MAX_DELAY}
   */
  public boolean isReady() {
    return (phase == Phase.RUNNING || phase == Phase.SAVING) && delay.compareTo(MAX_DELAY) < 0;
  }
}
