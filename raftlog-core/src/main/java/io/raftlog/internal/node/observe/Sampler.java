package io.raftlog.internal.node.observe;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Chooses which appends are timed: all appends of a quiet log, and a random sample of a busy log.
 * Any thread may call it; a race affects only the sample size.
 *
 * <p>Simply timing one append per batch would distort the result, because slow batches contain more
 * appends and would be underrepresented.
 */
final class Sampler {
  /**
   * The desired number of timed appends per period. If a period has no more appends than this, all
   * of them are timed.
   */
  static final int TARGET = 500;

  /**
   * The maximum {@link #stride}. Even at this stride, a stall that delays 1,024 appends shows up in
   * about four samples.
   */
  static final int MAX_STRIDE = 256;

  private final AtomicLong samples = new AtomicLong();

  /** On average, one of every {@code stride} appends is timed. The value is a power of two. */
  private volatile int stride = 1;

  boolean shouldTime() {
    int current = stride;
    if ((ThreadLocalRandom.current().nextInt() & (current - 1)) != 0) {
      return false;
    }
    if (samples.incrementAndGet() % (2 * TARGET) == 0) {
      stride = Math.min(MAX_STRIDE, 2 * current);
    }
    return true;
  }

  /** Begins the next period; samples more densely if the load has fallen. */
  void nextPeriod() {
    int current = stride;
    long wanted = Long.highestOneBit(samples.getAndSet(0) * current / TARGET);
    stride = (int) Math.max(1, Math.min(current, wanted));
  }
}
