package io.raftlog;

import java.time.Duration;
import java.util.Objects;

/**
 * Options of a state machine. Immutable; start from {@link #DEFAULT}.
 *
 * <p>A caller can give a command a <i>request id</i>. The nodes keep the id and the response, so
 * that a retried command is applied only once.
 *
 * <p>Nodes may safely use different options. The node that accepts a command with a request id
 * writes its own {@code requestExpiry}, {@code maxRequests} and {@code maxRequestBytes} to the log
 * with the command, and all nodes use those values for that command.
 *
 * @param snapshotBytes how many bytes of commands trigger a snapshot. If the last snapshot was
 *     larger than this value, the snapshot's size is used as the threshold instead. Each command
 *     counts as its payload plus 64 bytes
 * @param requestExpiry the minimum time for which a request id and its response are kept, up to
 *     3,650 days. Only time during which the log has a leader counts, and wall clocks have no
 *     effect
 * @param maxRequests the number of stored request ids at which new ids are rejected. Each uses
 *     {@link #REQUEST_HEAP_BYTES} of heap in addition to its id and response
 * @param maxRequestBytes the total size of stored ids and responses at which new ids are rejected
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

  /** The approximate heap overhead of a stored request in bytes, excluding its id and response. */
  public static final int REQUEST_HEAP_BYTES = 200;

  /**
   * Writes a snapshot after 64 MiB of commands, keeps request ids for 10 minutes, and does not
   * compare states. It allows 500,000 request ids and 128 MiB of ids and responses, both scaled
   * down if necessary to fit into a sixth of the heap. If several state machines use these limits,
   * the node lowers them further to fit all into a third of the heap.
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
    long bytes =
        128L << 20; // a scoped id counts 128 bytes, which leaves half for ids and responses
    double share = Math.min(1, heapBytes / 6.0 / (requests * REQUEST_HEAP_BYTES + bytes));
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
   * Sets how many bytes of commands trigger a snapshot.
   *
   * @param value a positive number of bytes; 64 MiB by default
   * @return a copy with this setting
   */
  public StateOptions withSnapshotBytes(long value) {
    return new StateOptions(value, requestExpiry, maxRequests, maxRequestBytes, compareInterval);
  }

  /**
   * Sets the minimum time for which retries of a request id are deduplicated.
   *
   * @param value a positive duration of up to 3,650 days; 10 minutes by default
   * @return a copy with this setting
   */
  public StateOptions withRequestExpiry(Duration value) {
    return new StateOptions(snapshotBytes, value, maxRequests, maxRequestBytes, compareInterval);
  }

  /**
   * Sets the number of stored request ids at which new ids fail with {@link BackpressureException}.
   *
   * @param value a positive number; the {@linkplain #DEFAULT default} depends on the heap size
   * @return a copy with this setting
   */
  public StateOptions withMaxRequests(int value) {
    return new StateOptions(snapshotBytes, requestExpiry, value, maxRequestBytes, compareInterval);
  }

  /**
   * Sets the total size of stored request ids and responses at which new ids fail with {@link
   * BackpressureException}.
   *
   * @param value a positive number of bytes; the {@linkplain #DEFAULT default} depends on the heap
   *     size
   * @return a copy with this setting
   */
  public StateOptions withMaxRequestBytes(long value) {
    return new StateOptions(snapshotBytes, requestExpiry, maxRequests, value, compareInterval);
  }

  /**
   * Sets how often the nodes compare checksums of their states to detect non-deterministic code.
   *
   * <p>Each comparison pauses every state machine for one call of {@link StateMachine#save}. A
   * member that disagrees with a majority stops its state machine. If no majority agrees, all
   * members continue and report a {@link StateStatus#difference}.
   *
   * @param value the interval; zero, the default, disables the comparison
   * @return a copy with this setting
   */
  public StateOptions withCompareInterval(Duration value) {
    return new StateOptions(snapshotBytes, requestExpiry, maxRequests, maxRequestBytes, value);
  }
}
