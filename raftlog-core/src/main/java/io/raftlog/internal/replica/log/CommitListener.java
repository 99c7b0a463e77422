package io.raftlog.internal.replica.log;

import io.raftlog.internal.format.entry.Subject;

/**
 * Is notified of committed entries as they are applied, in the order of the log. Called by the loop
 * thread.
 */
public interface CommitListener {
  /**
   * Called when a run has been applied to the tables.
   *
   * @param subject the producer or durable subscription of the run
   */
  void settle(Subject subject);

  /**
   * Called when all entries up to an index are applied; the index may be the same as before.
   *
   * @param appliedIndex the index of the last applied entry
   */
  void applied(long appliedIndex);
}
