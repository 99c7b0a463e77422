package io.raftlog;

import java.time.Duration;
import java.util.Objects;

/**
 * What a log keeps. A record stays as long as {@code age}, {@link #minBytes} or {@code heldBytes}
 * keeps it, unless the log would exceed {@code maxBytes}. Records are trimmed from the beginning
 * on, at the same offset on every node. Reading them then fails with {@link
 * OffsetTrimmedException}.
 *
 * <pre>{@code
 * Retention week = Retention.ofAge(Duration.ofDays(7));
 * week.withMaxBytes(50L << 30); // 7 days, but never more than 50 GiB
 * week.withMinBytes(1L << 30);  // 7 days, and the newest GiB however old it is
 * }</pre>
 *
 * <p>A log keeps up to a sixteenth more than {@code age} and {@link #minBytes} ask for, and up to a
 * sixteenth less than {@code maxBytes} allows. Bytes count as they are stored: with headers,
 * registrations of producers and commits of positions. No retention trims a state machine's newest
 * snapshot or the commands after it, even if they exceed {@code maxBytes}.
 *
 * <p>Set a retention with {@link LogOptions.Builder#retention} or {@link RaftLog#changeRetention}.
 *
 * @param age younger records stay; from 0 to 36,500 days. Only time in which the log had a leader
 *     counts, and no wall clock is used
 * @param bytes a floor, also called {@link #minBytes}: this many of the newest bytes stay, whatever
 *     their age. At most {@code maxBytes}, or {@link Long#MAX_VALUE} for all that {@code maxBytes}
 *     allows
 * @param heldBytes records that a durable subscription has not committed stay, up to this many
 *     bytes beyond what {@code age} and {@link #minBytes} keep. So a forgotten subscription cannot
 *     fill the disks
 * @param maxBytes a ceiling: older bytes are trimmed, however young they are, and even if a durable
 *     subscription has not committed them. {@link Long#MAX_VALUE} for none; the constructor also
 *     takes 0 for that. The leader checks it once in an election timeout, and after every 32 MiB
 */
public record Retention(Duration age, long bytes, long heldBytes, long maxBytes) {
  /** The default of {@link #heldBytes}: 10 GiB, a day of 100 records of 1 KiB a second. */
  public static final long DEFAULT_HELD_BYTES = 10L << 30;

  private static final Duration LONGEST_AGE = Duration.ofDays(36_500);

  /** Keeps everything; the default. */
  public static final Retention FOREVER =
      new Retention(LONGEST_AGE, Long.MAX_VALUE, Long.MAX_VALUE);

  /**
   * Keeps only what durable subscriptions have not committed, and a state machine's newest snapshot
   * with the commands after it. Without either, records are trimmed within a second: create them
   * before the first append.
   */
  public static final Retention NEEDED = ofMinBytes(0);

  /** Checks the ranges. */
  public Retention {
    Objects.requireNonNull(age, "age must not be null");
    if (age.isNegative() || age.compareTo(LONGEST_AGE) > 0) {
      throw new IllegalArgumentException("age must be from 0 to 36,500 days, is " + age);
    }
    if (bytes < 0 || heldBytes < 0) {
      throw new IllegalArgumentException(
          "minBytes and heldBytes must not be negative, are " + bytes + " and " + heldBytes);
    }
    // Settings and JSON that are bound by reflection give 0 for a component that they lack.
    maxBytes = maxBytes == 0 ? Long.MAX_VALUE : positive(maxBytes);
    if (bytes > maxBytes && bytes < Long.MAX_VALUE) {
      throw new IllegalArgumentException(
          "minBytes " + bytes + " must not be more than maxBytes " + maxBytes);
    }
  }

  /**
   * Creates a retention without a ceiling.
   *
   * @param age see {@link #age}
   * @param minBytes see {@link #minBytes}
   * @param heldBytes see {@link #heldBytes}
   */
  public Retention(Duration age, long minBytes, long heldBytes) {
    this(age, minBytes, heldBytes, Long.MAX_VALUE);
  }

  /**
   * Keeps records for a time, and longer for durable subscriptions.
   *
   * @param age how long a record stays
   * @return the retention
   */
  public static Retention ofAge(Duration age) {
    return new Retention(age, 0, DEFAULT_HELD_BYTES);
  }

  /**
   * Keeps at least the newest bytes, and more for durable subscriptions.
   *
   * @param minBytes how many bytes stay
   * @return the retention
   */
  public static Retention ofMinBytes(long minBytes) {
    return new Retention(Duration.ZERO, minBytes, DEFAULT_HELD_BYTES);
  }

  /**
   * Keeps all records that fit under a ceiling, and no more for durable subscriptions.
   *
   * @param maxBytes the most bytes that stay
   * @return the retention
   */
  public static Retention ofMaxBytes(long maxBytes) {
    return FOREVER.withMaxBytes(maxBytes);
  }

  /**
   * The same as {@link #ofMinBytes}, whose name says that the size is a floor.
   *
   * @param bytes how many bytes stay at least
   * @return the retention
   */
  public static Retention ofBytes(long bytes) {
    return ofMinBytes(bytes);
  }

  /** {@return the same as {@link #bytes}, under a name that says that the size is a floor} */
  public long minBytes() {
    return bytes;
  }

  /** {@return whether there is a ceiling} */
  public boolean hasMaxBytes() {
    return maxBytes < Long.MAX_VALUE;
  }

  /**
   * Returns a copy with another floor.
   *
   * @param newMinBytes how many of the newest bytes stay, whatever their age
   * @return the copy
   */
  public Retention withMinBytes(long newMinBytes) {
    return new Retention(age, newMinBytes, heldBytes, maxBytes);
  }

  /**
   * Returns a copy with another bound for durable subscriptions.
   *
   * @param newHeldBytes the most bytes that stay for them alone; 0 to ignore their positions
   * @return the copy
   */
  public Retention withHeldBytes(long newHeldBytes) {
    return new Retention(age, bytes, newHeldBytes, maxBytes);
  }

  /**
   * Returns a copy with another ceiling.
   *
   * @param newMaxBytes the most bytes that stay, whatever their age and whatever durable
   *     subscriptions need; {@link Long#MAX_VALUE} for no ceiling
   * @return the copy
   */
  public Retention withMaxBytes(long newMaxBytes) {
    return new Retention(age, bytes, heldBytes, positive(newMaxBytes));
  }

  @Override
  public String toString() {
    return "Retention[age="
        + age
        + ", minBytes="
        + size(bytes)
        + ", heldBytes="
        + size(heldBytes)
        + ", maxBytes="
        + size(maxBytes)
        + "]";
  }

  private static long positive(long maxBytes) {
    if (maxBytes <= 0) {
      throw new IllegalArgumentException("maxBytes must be positive, is " + maxBytes);
    }
    return maxBytes;
  }

  private static String size(long bytes) {
    return bytes == Long.MAX_VALUE ? "unlimited" : Long.toString(bytes);
  }
}
