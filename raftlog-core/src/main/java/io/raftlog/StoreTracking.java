package io.raftlog;

/**
 * Selects the consumer groups for which the log remembers what an {@link ExternalStore} has
 * confirmed. Tracking begins only when all members support feature level 13, and the log cannot be
 * downgraded below that level afterwards. A tracked group stays tracked until it is removed.
 */
public enum StoreTracking {
  /**
   * Tracks a group if it is created by a consumer that has a store. An existing group is not
   * changed.
   */
  AUTO,
  /** Also starts to track an existing group. */
  ON,
  /** Does not start to track any group, so that a downgrade remains possible. */
  OFF
}
