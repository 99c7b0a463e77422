package io.raftlog;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** Where a subscription begins. Immutable. */
public final class StartAt {
  /** The kinds of start. */
  public enum Kind {
    /** Starts at the first retained record; see {@link StartAt#earliest}. */
    EARLIEST,
    /** Starts at the end of the log; see {@link StartAt#latest}. */
    LATEST,
    /** Starts at a given offset; see {@link StartAt#offset(long)}. */
    OFFSET,
    /** Starts at a given time; see {@link StartAt#time(Instant)}. */
    TIME
  }

  private static final StartAt AT_EARLIEST = new StartAt(Kind.EARLIEST, -1, Instant.MIN);
  private static final StartAt AT_LATEST = new StartAt(Kind.LATEST, -1, Instant.MIN);

  private final Kind kind;
  private final long offset;
  private final Instant time;

  private StartAt(Kind kind, long offset, Instant time) {
    this.kind = kind;
    this.offset = offset;
    this.time = time;
  }

  /**
   * Starts at the first record that is retained when the subscriber subscribes.
   *
   * @return the start
   */
  public static StartAt earliest() {
    return AT_EARLIEST;
  }

  /**
   * Starts at the end of what the node knows to be committed when the subscriber subscribes: only
   * later records are delivered. Records whose appends were acknowledged on the same node before
   * that are not delivered, unless the node has crashed since and has not heard from a leader yet.
   *
   * <p>On a member that is catching up, a subscriber also receives the old records that the member
   * still lacks, and the member logs a warning. To avoid this, start at the {@link #offset(long)
   * offset} that {@link RaftLog#endOffset} returns for {@link Consistency#LINEARIZABLE}.
   *
   * @return the start
   */
  public static StartAt latest() {
    return AT_LATEST;
  }

  /**
   * Starts at the given offset, which may be the end of the log.
   *
   * @param offset the first record's offset, at least 0; to continue after a record, its offset + 1
   * @return the start
   * @throws IllegalArgumentException when the offset is negative
   */
  public static StartAt offset(long offset) {
    if (offset < 0) {
      throw new IllegalArgumentException("offset must not be negative, but was " + offset);
    }
    return new StartAt(Kind.OFFSET, offset, Instant.MIN);
  }

  /**
   * Starts at the first record at or after a time, as {@link RaftLog#offsetAt} finds it when the
   * subscriber subscribes. On a node that lags far behind, or after a leader's clock was wrong,
   * this may be an older record.
   *
   * @param time the time; timestamps are in milliseconds
   * @return the start
   */
  public static StartAt time(Instant time) {
    return new StartAt(Kind.TIME, -1, Objects.requireNonNull(time, "time must not be null"));
  }

  /**
   * Returns how the starting point is specified.
   *
   * @return the kind
   */
  public Kind kind() {
    return kind;
  }

  /**
   * Returns the offset that was passed to {@link #offset(long)}.
   *
   * @return the first record's offset, -1 for the other kinds
   */
  public long offset() {
    return offset;
  }

  /**
   * Returns the time that was passed to {@link #time(Instant)}.
   *
   * @return the time, empty for the other kinds
   */
  public Optional<Instant> time() {
    return kind == Kind.TIME ? Optional.of(time) : Optional.empty();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StartAt that
        && kind == that.kind
        && offset == that.offset
        && time.equals(that.time);
  }

  @Override
  public int hashCode() {
    return Objects.hash(kind, offset, time);
  }

  @Override
  public String toString() {
    return switch (kind) {
      case EARLIEST -> "earliest";
      case LATEST -> "latest";
      case OFFSET -> "offset " + offset;
      case TIME -> "time " + time;
    };
  }
}
