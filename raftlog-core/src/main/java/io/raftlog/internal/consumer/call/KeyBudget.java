package io.raftlog.internal.consumer.call;

import java.util.concurrent.atomic.AtomicLong;

/** Bounds the heap that the waiting keys of all consumers of a node or client use. Thread-safe. */
public final class KeyBudget {
  private static final int HEAP_DIVISOR = 8;

  /** The heap to allow for one key, in its owner's schedule and in the copies of its commits. */
  private static final int KEY_BYTES = 320;

  private final AtomicLong freeKeys;

  public KeyBudget(long heapBytes) {
    freeKeys = new AtomicLong(heapBytes / HEAP_DIVISOR / KEY_BYTES);
  }

  /** Counts further keys, or releases keys if the number is negative. */
  public void add(int keys) {
    freeKeys.addAndGet(-keys);
  }

  public boolean isFull() {
    return freeKeys.get() <= 0;
  }
}
