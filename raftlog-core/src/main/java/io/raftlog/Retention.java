package io.raftlog;

import java.time.Duration;
import java.util.Objects;

/**
 * What a log keeps. A record stays as long as one of the three components keeps it. Records are
 * trimmed from the beginning on, at the same offset on every node. Reading them then fails with
 * {@link OffsetTrimmedException}.
 *
 * <p>A log keeps up to a sixteenth more than {@code age} and {@code bytes} ask for, and never less.
 * Set a retention with {@link LogOptions.Builder#retention} or {@link RaftLog#changeRetention}.
 *
 * @param age younger records stay; from 0 to 36,500 days. Only time in which the log had a leader
 *     counts, and no wall clock is used
 * @param bytes this many of the newest bytes stay, whatever their age. Bytes count as they are
 *     stored: with headers, registrations of producers and commits of positions
 * @param heldBytes records that a durable subscription has not committed stay, up to this many
 *     bytes beyond what {@code age} and {@code bytes} keep. So a forgotten subscription cannot fill
 *     the disks
 */
public record Retention(Duration age, long bytes, long heldBytes) {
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
  public static final Retention NEEDED = ofBytes(0);

  /** Checks the ranges. */
  public Retention {
    Objects.requireNonNull(age, "age must not be null");
    if (age.isNegative() || age.compareTo(LONGEST_AGE) > 0) {
      throw new IllegalArgumentException("age must be from 0 to 36,500 days, is " + age);
    }
    if (bytes < 0 || heldBytes < 0) {
      throw new IllegalArgumentException(
          "bytes and heldBytes must not be negative, are " + bytes + " and " + heldBytes);
    }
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
   * Keeps the newest bytes, and more for durable subscriptions.
   *
   * @param bytes how many bytes stay
   * @return the retention
   */
  public static Retention ofBytes(long bytes) {
    return new Retention(Duration.ZERO, bytes, DEFAULT_HELD_BYTES);
  }

  /**
   * Returns a copy with another bound for durable subscriptions.
   *
   * @param newHeldBytes the most bytes that stay for them alone; 0 to ignore their positions
   * @return the copy
   */
  public Retention withHeldBytes(long newHeldBytes) {
    return new Retention(age, bytes, newHeldBytes);
  }
}
