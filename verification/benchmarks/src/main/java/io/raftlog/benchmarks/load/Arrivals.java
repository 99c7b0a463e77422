package io.raftlog.benchmarks.load;

import io.raftlog.benchmarks.contender.Payloads;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the {@linkplain Payloads numbered records} that consumers handle, and checks their order
 * by key. Thread-safe.
 */
final class Arrivals {
  /** Short, because the wait for the last record is part of a turn's time. */
  private static final long POLL_MILLIS = 2;

  private final AtomicLongArray handledByKey = new AtomicLongArray(Source.KEYS);
  private final LongAdder passed = new LongAdder();
  private final LongAdder skipped = new LongAdder();
  private final LongAdder repeated = new LongAdder();

  /** Counts a record, and returns false if it has arrived before. */
  boolean add(long number) {
    long count = number / Source.KEYS + 1;
    int key = (int) (number % Source.KEYS);
    long advance = count - handledByKey.getAndAccumulate(key, count, Math::max);
    if (advance <= 0) {
      repeated.increment();
      return false;
    }
    if (advance > 1) {
      skipped.add(advance - 1);
    }
    passed.add(advance);
    return true;
  }

  /** Returns how many records have arrived again. */
  long repeated() {
    return repeated.sum();
  }

  /**
   * Waits until the given number of distinct records has arrived.
   *
   * @throws IllegalStateException if a record was lost or reordered
   */
  void await(long records) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (passed.sum() < records) {
      if (System.nanoTime() - startNanos > Source.LIMIT.toNanos()) {
        throw new IllegalStateException(
            "only %s of %s records arrived in %s s"
                .formatted(passed, records, Source.LIMIT.toSeconds()));
      }
      Thread.sleep(POLL_MILLIS);
    }
    if (skipped.sum() > 0) {
      throw new IllegalStateException(skipped + " records were lost, or reordered in their key");
    }
  }
}
