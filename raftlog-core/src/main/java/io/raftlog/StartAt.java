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
   * Starts with the records that are appended after the call of {@code subscribe} or {@code
   * consume}. A member first catches up, however long that takes.
   *
   * <p>Records that this instance knew at the call are never delivered, and its own later appends
   * always are. For other records, the timestamp decides. The leader's clock tells the time of the
   * call, so the start is exact to a millisecond plus one round trip to the leader, even if this
   * instance's clock is wrong. A seek or a durable subscription starts at an end that the log had
   * before the call's future completed.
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
   * Starts at the first record at or after a time, as {@link RaftLog#offsetAt} finds it. A member
   * that has no such record first catches up.
   *
   * @param time the time, which is rounded down to a millisecond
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
