package io.raftlog.internal.handles;

import io.raftlog.LogFailedException;
import io.raftlog.RaftLogException;

/** Chooses the exception for appends that were queued behind a failed append. */
final class UnsentAppends {
  private UnsentAppends() {}

  /**
   * Returns the exception for appends that were never sent because an earlier append failed with
   * {@code thrown}. The exception states that they are definitely not in the log.
   */
  static RaftLogException reasonForOthers(Throwable thrown) {
    return thrown instanceof RaftLogException known
            && known.fate() == RaftLogException.Fate.NOT_APPENDED
        ? known
        : new LogFailedException(
            RaftLogException.Fate.NOT_APPENDED, String.valueOf(thrown.getMessage()), thrown);
  }
}
