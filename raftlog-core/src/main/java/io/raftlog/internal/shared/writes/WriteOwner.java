package io.raftlog.internal.shared.writes;

import org.jspecify.annotations.Nullable;

/** What a thread's writes belong to: a handler's call, or a callback of one of its writes. */
public interface WriteOwner {
  /**
   * Adds a write. On a handler's thread, this waits for the earlier writes that the write must
   * follow. In a callback it never blocks, because those writes may need the callback's thread.
   *
   * @param order null for a wait that appends nothing
   */
  HandlerScope.Entry add(String logId, @Nullable WriteOrder order);

  /**
   * Adds a callback that is about to run, and for which the call waits. Never blocks.
   *
   * @param logId the log of the write on which the callback depends
   * @param followsFailure whether the callback receives a failure
   */
  HandlerScope.Entry addCallback(String logId, boolean followsFailure);
}
