package io.raftlog.table;

import io.raftlog.table.internal.Lease;

/** One uninterrupted period in which this instance leads an {@link Election}. Thread-safe. */
public final class Term {
  private final Lease lease;

  Term(Lease lease) {
    this.lease = lease;
  }

  /**
   * Returns the fencing token. A process can pause just after {@link #isValid}, so pass the token
   * to other systems, and let them reject a token that is lower than one they have seen.
   *
   * @return a number that is higher than the tokens of all earlier terms of this election, even of
   *     terms that a restore has lost. A log that is deleted and created again starts over
   */
  public long token() {
    return lease.token();
  }

  /**
   * Checks the term against the monotonic clock. Two terms of an election are never valid at the
   * same time, provided that clock rates differ by less than 10% and the log is not restored.
   *
   * @return whether this instance still leads. Once false, it stays false
   */
  public boolean isValid() {
    return lease.isValid();
  }

  @Override
  public String toString() {
    return "Term[token=%s, valid=%s]".formatted(token(), isValid());
  }
}
