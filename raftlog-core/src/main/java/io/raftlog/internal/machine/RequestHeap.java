package io.raftlog.internal.machine;

import io.raftlog.StateOptions;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shares a node's heap among the request ids of its machines with default limits. Any thread.
 *
 * <p>A machine may grow while all together take less than the budget. It may always have an equal
 * share of the budget, since the expired ids of an idle machine stay until its next record. So all
 * together take at most twice the budget.
 */
public final class RequestHeap {
  /** The budget is an eighth of the heap. */
  private static final int HEAP_PARTS = 8;

  private static final StateOptions MOST = StateOptions.DEFAULT;
  private static final double MOST_BYTES = heapBytes(MOST.maxRequests(), MOST.maxRequestBytes());

  private final long budgetBytes;
  private final AtomicInteger machines = new AtomicInteger();
  private final AtomicLong usedBytes = new AtomicLong();

  public RequestHeap(long heapBytes) {
    this.budgetBytes = heapBytes / HEAP_PARTS;
  }

  static long heapBytes(int requests, long bytes) {
    return (long) requests * StateOptions.REQUEST_HEAP_BYTES + bytes;
  }

  /** Counts machines and their heap; negative for those that go. */
  void add(int moreMachines, long moreBytes) {
    machines.addAndGet(moreMachines);
    usedBytes.addAndGet(moreBytes);
  }

  /**
   * The options of a machine that keeps this many requests and bytes, with the limits for its next
   * request. It gets only a share of what is free, because all machines may grow at once.
   */
  StateOptions limit(StateOptions options, int requests, long bytes) {
    double perMachine = 1 / (Math.max(1, machines.get()) * MOST_BYTES);
    double least = budgetBytes * perMachine;
    if (least >= 1) {
      return options;
    }
    double more = (budgetBytes - usedBytes.get()) * perMachine;
    return options
        .withMaxRequests((int) limit(MOST.maxRequests(), requests, least, more))
        .withMaxRequestBytes(limit(MOST.maxRequestBytes(), bytes, least, more));
  }

  private static long limit(long most, long used, double leastShare, double moreShare) {
    double allowed = Math.max(leastShare * most, used + moreShare * most);
    return Math.max(1, Math.min(most, (long) allowed));
  }
}
