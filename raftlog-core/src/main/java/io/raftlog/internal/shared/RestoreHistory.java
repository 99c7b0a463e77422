package io.raftlog.internal.shared;

import io.raftlog.RaftLog;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Tells how a log relates to earlier logs of the same name, for a module that stores its offsets
 * elsewhere. Every log implements it, and knows the results as soon as it knows its formation id.
 * Thread-safe.
 */
public interface RestoreHistory {
  static RestoreHistory of(RaftLog log) {
    return (RestoreHistory) log;
  }

  /** Whether the log was restored or imported, rather than created empty. */
  boolean isRestored();

  /**
   * Returns the end offset of an earlier formation, if the log has recorded that the restores since
   * then have only undone trims. The offsets up to that end are still valid.
   */
  OptionalLong unchangedEnd(UUID formation);
}
