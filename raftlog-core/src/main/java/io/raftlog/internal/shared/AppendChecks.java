package io.raftlog.internal.shared;

import io.raftlog.Message;
import io.raftlog.RaftLog;

/** Checks for a caller that must append none of its messages if one is invalid. Thread-safe. */
public interface AppendChecks {
  /** Returns this view of a node's or client's log. */
  static AppendChecks of(RaftLog log) {
    return (AppendChecks) log;
  }

  /**
   * Throws if {@link RaftLog#append(String, long, Message)} would reject its arguments. Appends
   * nothing.
   */
  void checkAppend(String producerId, long sequence, Message message);
}
