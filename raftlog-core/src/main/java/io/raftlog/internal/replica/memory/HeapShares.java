package io.raftlog.internal.replica.memory;

import io.raftlog.LogOptions;
import java.util.Collection;

/**
 * Divides the memory for appends, caches and readers among the logs of a node. One log with default
 * options may use all of it; several logs share it. What an option asks for beyond its default is
 * added.
 */
public final class HeapShares {
  /**
   * An eighth of the heap is for appends in flight. With three nodes, each heap may hold that four
   * times.
   */
  private static final int IN_FLIGHT_PARTS = 8;

  /**
   * A sixteenth of the heap is for the newest entries, and another one for old entries that were
   * read.
   */
  private static final int CACHE_PARTS = 16;

  /** An eighth of the heap is for records that are held for readers. */
  private static final int READ_PARTS = 8;

  /**
   * Least memory for each purpose: 16 MiB, the largest batch, and the lower limit of one log's
   * defaults.
   */
  private static final long SMALLEST_SHARE_BYTES = 16L << 20;

  /** Most bytes on their way to one follower: 16 MiB, more than any local network holds. */
  private static final long MAX_FOLLOWER_BYTES = 16L << 20;

  /**
   * Least bytes on their way to one follower: 1 MiB, one message. Less would not keep a follower
   * busy.
   */
  private static final long MIN_FOLLOWER_BYTES = 1L << 20;

  /**
   * Most bytes that an option counts for: 1 TiB, more than any heap, and small enough to be added
   * up.
   */
  private static final long MOST_ASKED_BYTES = 1L << 40;

  private final MemoryBudget budget;
  private final long heapBytes;
  private int logs;
  private long inFlightBytes;
  private long cacheBytes;
  private volatile long inFlightBytesOfOne;

  /**
   * The shares of a node.
   *
   * @param heapBytes the largest heap that the JVM takes
   */
  public HeapShares(Collection<LogOptions> logs, long heapBytes) {
    this.heapBytes = heapBytes;
    budget = new MemoryBudget(1, 0, 0, Math.max(SMALLEST_SHARE_BYTES, heapBytes / READ_PARTS));
    inFlightBytes = Math.max(SMALLEST_SHARE_BYTES, heapBytes / IN_FLIGHT_PARTS);
    cacheBytes = Math.max(SMALLEST_SHARE_BYTES, heapBytes / CACHE_PARTS);
    divide();
    logs.forEach(this::add);
  }

  /** Counts one more log; one thread at a time. */
  public void add(LogOptions options) {
    count(1, options);
  }

  public void remove(LogOptions options) {
    count(-1, options);
  }

  private void count(int change, LogOptions options) {
    logs += change;
    inFlightBytes +=
        change * beyond(LogOptions.DEFAULT_MAX_IN_FLIGHT_BYTES, options.maxInFlightBytes());
    cacheBytes += change * beyond(LogOptions.DEFAULT_CACHE_BYTES, options.cacheBytes());
    divide();
  }

  private void divide() {
    inFlightBytesOfOne = inFlightBytes / Math.max(1, logs);
    budget.resize(Math.max(1, logs), inFlightBytes, cacheBytes);
  }

  private static long beyond(long usual, long asked) {
    return Math.max(0, Math.min(asked, MOST_ASKED_BYTES) - usual);
  }

  /** The memory limits of all logs together. */
  public MemoryBudget budget() {
    return budget;
  }

  /**
   * Most bytes of one log on their way to one follower, which holds them until they are durable.
   */
  public long maxFollowerBytes() {
    long share = heapBytes / IN_FLIGHT_PARTS / Math.max(1, logs);
    return Math.max(MIN_FOLLOWER_BYTES, Math.min(MAX_FOLLOWER_BYTES, share));
  }

  /** Most bytes of appends in flight on all logs. */
  public long inFlightBytes() {
    return inFlightBytes;
  }

  /** Most bytes that one producer may hold while its log has no room for them. */
  public long maxWaitingBytes(LogOptions options) {
    return Math.min(options.maxInFlightBytes(), inFlightBytesOfOne);
  }
}
