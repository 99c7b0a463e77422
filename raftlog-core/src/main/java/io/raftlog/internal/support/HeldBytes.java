package io.raftlog.internal.support;

/**
 * How much heap a pending call holds, including its futures and the copies of its records. The
 * limits on memory count this size, because a small record is a fraction of it, and an outage lets
 * the calls accumulate. {@code LimitsPageTest} measures each kind.
 */
public enum HeldBytes {
  /** A member's append of records. */
  APPEND(640, 1),

  /** A client's append of records. */
  REMOTE_APPEND(1_024, 1),

  /** A message that is kept beside its append, for a retry under another registration. */
  MESSAGE(512, 1),

  /** A conditional append or a request: its events, their stored form, and a client's message. */
  CONDITIONAL_APPEND(2_700, 3),

  /** A command. The figures are those of the table, which keeps copies for its own retries. */
  COMMAND(2_200, 4);

  private final int perCall;
  private final int copies;

  HeldBytes(int perCall, int copies) {
    this.perCall = perCall;
    this.copies = copies;
  }

  /** Returns the heap of one call whose records have the given size. */
  public long of(long bytes) {
    return of(1, bytes);
  }

  /** Returns the heap of several calls whose records have the given total size. */
  public long of(long calls, long bytes) {
    return calls * perCall + bytes * copies;
  }
}
