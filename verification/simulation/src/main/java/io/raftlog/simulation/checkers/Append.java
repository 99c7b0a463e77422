package io.raftlog.simulation.checkers;

/**
 * One call of append, with its outcome.
 *
 * <p>Times are logical: they count the calls and returns of all clients, so no two are equal.
 */
public final class Append {
  /** The outcome, as the caller knows it. */
  public enum Outcome {
    /** No outcome yet; the caller's node may have crashed. */
    PENDING,
    /** The records are in the log. */
    ACKNOWLEDGED,
    /** This call has not appended the records, and never will. */
    REFUSED,
    /** The records may be in the log. */
    UNKNOWN
  }

  /** The node process on which the call was made. Session guarantees end with that process. */
  public final String session;

  /** The key of the first record. */
  public final RecordKey first;

  /** The number of records; their sequences are consecutive. */
  public final int count;

  /** The time of the call. */
  public final long invoked;

  private long returned = Long.MAX_VALUE;
  private Outcome outcome = Outcome.PENDING;
  private long offset = -1;
  private String told = "";

  Append(String session, RecordKey first, int count, long invoked) {
    this.session = session;
    this.first = first;
    this.count = count;
    this.invoked = invoked;
  }

  void end(long time, Outcome outcome, long offset, String told) {
    if (this.outcome != Outcome.PENDING) {
      throw new Violation("CompletedOnce", this + " completed again: " + told);
    }
    this.returned = time;
    this.outcome = outcome;
    this.offset = offset;
    this.told = told;
  }

  /**
   * Returns the key of one of the records.
   *
   * @param i from 0 to {@link #count}, exclusive
   * @return its key
   */
  public RecordKey key(int i) {
    return new RecordKey(first.producer(), first.sequence() + i, first.version());
  }

  /** The time of the return; {@link Long#MAX_VALUE} if the call has not returned. */
  public long returned() {
    return returned;
  }

  /** The outcome, as the caller knows it. */
  public Outcome outcome() {
    return outcome;
  }

  /** The first record's offset; -1 if the caller was given none. */
  public long offset() {
    return offset;
  }

  @Override
  public String toString() {
    return "append of "
        + first
        + (count == 1 ? "" : " and " + (count - 1) + " more")
        + " on "
        + session
        + " from "
        + invoked
        + " to "
        + (returned == Long.MAX_VALUE ? "-" : returned)
        + ": "
        + outcome
        + " "
        + told
        + (offset < 0 ? "" : " offset " + offset);
  }
}
