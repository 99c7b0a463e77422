package io.raftlog.internal.replica.read;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Orders waiting reads by deadline. Owned by the loop thread. Reads that end before their deadline
 * are removed lazily, once they are the majority, since removing each would cost a search.
 */
final class ReadDeadlines {
  /**
   * The minimum number of ended reads to remove in one sweep. It is small, because a cancelled read
   * keeps its closed subscriber in the heap.
   */
  private static final int MIN_SWEPT = 16;

  private final PriorityQueue<WaitingRead> reads =
      new PriorityQueue<>((left, right) -> Long.signum(left.deadlineNanos - right.deadlineNanos));

  /** The number of reads that have ended, but are still in the queue. */
  private int endedCount;

  void add(WaitingRead read) {
    reads.add(read);
  }

  void remove(WaitingRead read) {
    reads.remove(read);
  }

  /**
   * Counts reads that have ended before their deadlines, and sweeps the queue if enough have
   * accumulated.
   */
  void ended(int count) {
    endedCount += count;
    if (endedCount >= MIN_SWEPT && endedCount > reads.size() / 2) {
      reads.removeIf(WaitingRead::hasEnded);
      endedCount = 0;
    }
  }

  /** Removes and returns a read whose deadline has passed; null if there is none. */
  @Nullable WaitingRead pollDue(long nowNanos) {
    WaitingRead first = first();
    return first != null && nowNanos - first.deadlineNanos >= 0 ? reads.poll() : null;
  }

  /** The earliest deadline, or null if there is none. */
  @Nullable Long nextNanos() {
    WaitingRead first = first();
    return first == null ? null : first.deadlineNanos;
  }

  /** The read with the earliest deadline, or null if there is none. */
  @Nullable WaitingRead first() {
    WaitingRead first = reads.peek();
    while (first != null && first.hasEnded()) {
      reads.poll();
      endedCount--;
      first = reads.peek();
    }
    return first;
  }
}
