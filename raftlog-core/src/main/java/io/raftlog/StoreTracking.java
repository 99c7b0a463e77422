package io.raftlog;

/**
 * Selects the consumer groups for which the log records the offsets that were committed to an
 * {@link ExternalStore}. This is called tracking, and lets a consumer detect that its database has
 * lost commits. A tracked group stays tracked until it is removed.
 */
public enum StoreTracking {
  /**
   * Tracks a group if it is created by a consumer that is configured with an {@link ExternalStore}.
   * An existing group is not changed.
   */
  AUTO,
  /**
   * Also starts to track an existing group. Use it in the release that makes a group transactional,
   * so that slices can move between old and new instances.
   */
  ON,
  /** Does not start to track any group. */
  OFF
}
