package io.raftlog.internal.machine;

import io.raftlog.StateOptions;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Divides a heap budget among the request-id tables of a node's state machines that use the default
 * limits. Any thread may call this class.
 *
 * <p>A table may grow while all tables together use less than the budget. In addition, each table
 * may always grow to an equal share of the budget, because an idle state machine keeps its expired
 * ids until its next record and could otherwise starve the others. All tables together therefore
 * use at most twice the budget.
 */
public final class RequestHeap {
  /** The budget is a sixth of the heap. */
  private static final int HEAP_DIVISOR = 6;

  private static final StateOptions DEFAULTS = StateOptions.DEFAULT;
  private static final double DEFAULT_HEAP_BYTES =
      heapBytes(DEFAULTS.maxRequests(), DEFAULTS.maxRequestBytes());

  private final long budgetBytes;
  private final AtomicInteger machines = new AtomicInteger();
  private final AtomicLong usedBytes = new AtomicLong();

  public RequestHeap(long heapBytes) {
    this.budgetBytes = heapBytes / HEAP_DIVISOR;
  }

  static long heapBytes(int requests, long bytes) {
    return (long) requests * StateOptions.REQUEST_HEAP_BYTES + bytes;
  }

  /** Adjusts the number of state machines and their heap use. The arguments may be negative. */
  void add(int moreMachines, long moreBytes) {
    machines.addAndGet(moreMachines);
    usedBytes.addAndGet(moreBytes);
  }

  /**
   * Returns the limits for the next request of a state machine that currently stores this many
   * requests and bytes. The state machine gets only a share of the free budget, because all state
   * machines may grow concurrently.
   */
  StateOptions limit(StateOptions options, int requests, long bytes) {
    double perMachine = 1 / (Math.max(1, machines.get()) * DEFAULT_HEAP_BYTES);
    double least = budgetBytes * perMachine;
    if (least >= 1) {
      return options;
    }
    double more = (budgetBytes - usedBytes.get()) * perMachine;
    return options
        .withMaxRequests((int) limit(DEFAULTS.maxRequests(), requests, least, more))
        .withMaxRequestBytes(limit(DEFAULTS.maxRequestBytes(), bytes, least, more));
  }

  private static long limit(long max, long used, double leastShare, double moreShare) {
    double allowed = Math.max(leastShare * max, used + moreShare * max);
    return Math.max(1, Math.min(max, (long) allowed));
  }
}
