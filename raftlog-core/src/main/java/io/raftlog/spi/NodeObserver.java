package io.raftlog.spi;

import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import java.util.function.Supplier;

/** Creates an observer for each log of a node; see {@link RaftLogNode#observe}. */
@FunctionalInterface
public interface NodeObserver {
  /**
   * Begins to observe a log. Called for one log at a time, on the thread that adds this observer or
   * opens the log. Must not wait for the node. If it throws, the node logs that, and the log goes
   * unobserved.
   *
   * @param log the log, for its id, status and subscriptions
   * @param usage supplies the log's current usage; thread-safe and non-blocking
   * @return the observer of that log
   */
  LogObserver opened(RaftLog log, Supplier<LogUsage> usage);
}
