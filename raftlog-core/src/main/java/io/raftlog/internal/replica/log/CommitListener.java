package io.raftlog.internal.replica.log;

import io.raftlog.internal.format.entry.Subject;

/**
 * Is notified of committed entries as they are applied, in the order of the log. Called by the loop
 * thread.
 */
public interface CommitListener {
  /**
   * Called after each operation in an entry, such as one producer's records or an offset commit,
   * has been applied.
   *
   * @param subject the producer or durable subscription that the operation belongs to
   */
  void completeFinished(Subject subject);

  /**
   * Called when all entries up to an index are applied; the index may be the same as before.
   *
   * @param appliedIndex the index of the last applied entry
   */
  void applied(long appliedIndex);
}
