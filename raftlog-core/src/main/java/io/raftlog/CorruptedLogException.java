package io.raftlog;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a stored entry fails its checksum and could not be repaired from another member. A
 * corrupted entry is never served. Only this read fails: the replica keeps running and keeps
 * requesting an intact copy. As an exception, the replica stops if its state machine needs the
 * entry. Read on another node, or retry when a member with an intact copy is available. If no
 * member has a copy, the message names the {@link RaftLog#trimBefore} call that drops the entry.
 * The failed call appended nothing.
 */
public final class CorruptedLogException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param message which log and entry, and what did not match
   * @param cause the underlying error, or null
   */
  public CorruptedLogException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  private CorruptedLogException(CorruptedLogException original) {
    super(original);
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new CorruptedLogException(this);
  }
}
