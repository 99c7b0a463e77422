package io.raftlog.internal.replica.memory;

import io.raftlog.LogOptions;
import io.raftlog.internal.shared.writes.CallBudget;
import java.util.Collection;

/**
 * Divides the memory for appends, caches and readers among the logs of a node. One log with default
 * options may use the whole budget; several logs share the budget. If a log's option exceeds its
 * default, the excess is added to the shared total.
 *
 * <p>{@link CallBudget} limits the pending calls, and caches evict the oldest entries across all
 * logs.
 *
 * <p>With per-log limits alone, many logs would exhaust the heap, and equal shares would starve a
 * single busy log.
 */
public final class HeapShares {
  /**
   * Appends in flight may use 1/8 of the heap. Each node also receives the other nodes' appends, so
   * in a cluster of three, each heap may hold up to four times that amount.
   */
  private static final int IN_FLIGHT_DIVISOR = 8;

  /**
   * The cache of the newest entries may use 1/16 of the heap. The cache of older entries that were
   * read from storage may use another 1/16.
   */
  private static final int CACHE_DIVISOR = 16;

  /** Records that are kept in memory for readers may use 1/8 of the heap. */
  private static final int READ_DIVISOR = 8;

  /**
   * The minimum memory for each purpose: 16 MiB, which is the largest batch and the lower limit of
   * one log's defaults.
   */
  private static final long SMALLEST_SHARE_BYTES = 16L << 20;

  /**
   * The highest limit on the bytes in flight to one follower: 16 MiB, which is more than enough to
   * saturate a local network.
   */
  private static final long MAX_FOLLOWER_BYTES = 16L << 20;

  /**
   * The lowest limit on the bytes in flight to one follower: 1 MiB, the size of one message. Less
   * would not keep a follower busy.
   */
  private static final long MIN_FOLLOWER_BYTES = 1L << 20;

  /** Caps the value of an option at 1 TiB, which exceeds any heap but cannot overflow a sum. */
  private static final long MAX_OPTION_BYTES = 1L << 40;

  private final MemoryBudget budget;
  private final long heapBytes;
  private int logs;
  private final CallBudget calls;
  private long cacheBytes;
  private volatile long inFlightBytesOfOne;

  /**
   * Divides the memory among a node's statically configured logs.
   *
   * @param heapBytes the JVM's maximum heap size
   */
  public HeapShares(Collection<LogOptions> logs, long heapBytes) {
    this.heapBytes = heapBytes;
    budget = new MemoryBudget(0, 0, Math.max(SMALLEST_SHARE_BYTES, heapBytes / READ_DIVISOR));
    calls = new CallBudget(Math.max(SMALLEST_SHARE_BYTES, heapBytes / IN_FLIGHT_DIVISOR));
    cacheBytes = Math.max(SMALLEST_SHARE_BYTES, heapBytes / CACHE_DIVISOR);
    divide();
    logs.forEach(this::add);
  }

  /** Adds a log, and divides the memory again. Only one thread at a time may call this. */
  public void add(LogOptions options) {
    count(1, options);
  }

  public void remove(LogOptions options) {
    count(-1, options);
  }

  private void count(int change, LogOptions options) {
    logs += change;
    long excess = excessOver(LogOptions.DEFAULT_MAX_IN_FLIGHT_BYTES, options.maxInFlightBytes());
    calls.resize(calls.maxBytes() + change * excess);
    cacheBytes += change * excessOver(LogOptions.DEFAULT_CACHE_BYTES, options.cacheBytes());
    divide();
  }

  private void divide() {
    inFlightBytesOfOne = calls.maxBytes() / Math.max(1, logs);
    budget.resize(calls.maxBytes(), cacheBytes);
  }

  private static long excessOver(long usual, long asked) {
    return Math.max(0, Math.min(asked, MAX_OPTION_BYTES) - usual);
  }

  /** The memory limits of all logs together. */
  public MemoryBudget budget() {
    return budget;
  }

  /**
   * The maximum bytes that one log may have in flight to one follower. The limit depends on the
   * heap size, because the follower keeps these bytes in memory until they are durable.
   */
  public long maxFollowerBytes() {
    long share = heapBytes / IN_FLIGHT_DIVISOR / Math.max(1, logs);
    return Math.max(MIN_FOLLOWER_BYTES, Math.min(MAX_FOLLOWER_BYTES, share));
  }

  /** The memory of the pending calls on all logs. */
  public CallBudget calls() {
    return calls;
  }

  /** Returns the size of the {@link #calls} budget divided among the logs, within a log's limit. */
  public long inFlightBytesOfOne(LogOptions options) {
    return Math.min(options.maxInFlightBytes(), inFlightBytesOfOne);
  }
}
