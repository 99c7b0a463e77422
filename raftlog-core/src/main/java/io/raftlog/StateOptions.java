package io.raftlog;

import java.time.Duration;
import java.util.Objects;

/**
 * Options of a state machine. Immutable; begin with {@link #DEFAULT}. Nodes may have different
 * options: a request carries the limits of the node that took it, so all nodes decide alike.
 *
 * @param snapshotBytes a snapshot is written after this many bytes of commands, or after as many as
 *     the last snapshot had, if that is more. A command counts for its payload and 64 bytes
 * @param requestExpiry the least time for which a request id and its answer are kept; up to 3,650
 *     days. Only time in which the log had a leader counts, and no wall clock is used
 * @param maxRequests a new request id is refused while this many are kept. Each takes {@link
 *     #REQUEST_HEAP_BYTES} beside id and answer
 * @param maxRequestBytes a new request id is refused while the kept ids and answers have this many
 *     bytes
 * @param compareInterval how often the nodes compare checksums of their states, if there were
 *     commands; zero for never. Each node then pauses for one {@link StateMachine#save}, which must
 *     write equal bytes for equal states
 */
public record StateOptions(
    long snapshotBytes,
    Duration requestExpiry,
    int maxRequests,
    long maxRequestBytes,
    Duration compareInterval) {
  private static final Duration LONGEST = Duration.ofDays(3_650);

  /** The heap that a kept request takes beside the bytes of its id and answer. */
  public static final int REQUEST_HEAP_BYTES = 200;

  /**
   * A snapshot after 64 MiB, requests for 10 minutes, and no comparison. The limits of requests are
   * 500,000 and 64 MiB, or both as much less as it takes to fit into an eighth of the heap. A node
   * lowers these two further, so that all its machines which use them fit into a quarter.
   */
  public static final StateOptions DEFAULT = forHeap(Runtime.getRuntime().maxMemory());

  /** Checks the ranges. */
  public StateOptions {
    checkPositive("snapshotBytes", snapshotBytes);
    checkPositive("maxRequests", maxRequests);
    checkPositive("maxRequestBytes", maxRequestBytes);
    checkRange("compareInterval", compareInterval);
    checkRange("requestExpiry", requestExpiry);
    checkPositive("requestExpiry", requestExpiry.toNanos());
  }

  static StateOptions forHeap(long heapBytes) {
    long requests = 500_000;
    long bytes = 64L << 20;
    double share = Math.min(1, heapBytes / 8.0 / (requests * REQUEST_HEAP_BYTES + bytes));
    return new StateOptions(
        64L << 20,
        Duration.ofMinutes(10),
        (int) (share * requests),
        (long) (share * bytes),
        Duration.ZERO);
  }

  private static void checkPositive(String name, long value) {
    if (value <= 0) {
      throw new IllegalArgumentException("%s must be positive, but was %s".formatted(name, value));
    }
  }

  private static void checkRange(String name, Duration value) {
    Objects.requireNonNull(value, name + " must not be null");
    if (value.isNegative() || value.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "%s must be from 0 to 3,650 days, but was %s".formatted(name, value));
    }
  }

  /**
   * Returns a copy with another {@link #snapshotBytes}.
   *
   * @param value the new value
   * @return the copy
   */
  public StateOptions withSnapshotBytes(long value) {
    return new StateOptions(value, requestExpiry, maxRequests, maxRequestBytes, compareInterval);
  }

  /**
   * Returns a copy with another {@link #requestExpiry}.
   *
   * @param value the new value
   * @return the copy
   */
  public StateOptions withRequestExpiry(Duration value) {
    return new StateOptions(snapshotBytes, value, maxRequests, maxRequestBytes, compareInterval);
  }

  /**
   * Returns a copy with another {@link #maxRequests}.
   *
   * @param value the new value
   * @return the copy
   */
  public StateOptions withMaxRequests(int value) {
    return new StateOptions(snapshotBytes, requestExpiry, value, maxRequestBytes, compareInterval);
  }

  /**
   * Returns a copy with another {@link #maxRequestBytes}.
   *
   * @param value the new value
   * @return the copy
   */
  public StateOptions withMaxRequestBytes(long value) {
    return new StateOptions(snapshotBytes, requestExpiry, maxRequests, value, compareInterval);
  }

  /**
   * Returns a copy with another {@link #compareInterval}.
   *
   * @param value the new value
   * @return the copy
   */
  public StateOptions withCompareInterval(Duration value) {
    return new StateOptions(snapshotBytes, requestExpiry, maxRequests, maxRequestBytes, value);
  }
}
