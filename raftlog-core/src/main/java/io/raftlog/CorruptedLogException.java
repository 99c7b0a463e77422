package io.raftlog;

import org.jspecify.annotations.Nullable;

/**
 * Stored bytes do not match their checksum, and no intact copy could be fetched from another member
 * and stored. A corrupted entry is never served. Only this read fails: the replica goes on, and
 * keeps asking for a copy. Read on another node, or here when a member with a copy is back. If no
 * member has one, the message names the {@link RaftLog#trimBefore} that drops the entry. The failed
 * call appended nothing.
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
