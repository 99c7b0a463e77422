package io.raftlog.benchmarks.pipeline;

import io.raftlog.harness.Waiting;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Counts the numbered records that a group handles, and checks their order by key. Thread-safe. */
final class Arrivals {
  /** Record {@code n} has the key {@code n % KEYS}. */
  static final int KEYS = 1_024;

  private final AtomicLongArray handledByKey = new AtomicLongArray(KEYS);
  private final LongAdder passed = new LongAdder();
  private final LongAdder skipped = new LongAdder();
  private final AtomicLong elapsedNanos = new AtomicLong();
  private final long backlog;
  private volatile long firstNanos;

  /** Counts a stream of records that has no end. */
  Arrivals() {
    this(Long.MAX_VALUE);
  }

  /** Counts and times a backlog with the given number of records. */
  Arrivals(long backlog) {
    this.backlog = backlog;
  }

  static long numberOf(ByteBuffer payload) {
    return payload.getLong(payload.position());
  }

  /** Starts the clock, unless it is already running. */
  void start() {
    if (firstNanos == 0) {
      firstNanos = System.nanoTime();
    }
  }

  /** Counts a record, and returns false if it is a redelivery. */
  boolean add(long number) {
    start();
    if (number >= backlog - KEYS) { // the last record of its key
      elapsedNanos.accumulateAndGet(System.nanoTime() - firstNanos, Math::max);
    }
    long count = number / KEYS + 1;
    long advance = count - handledByKey.getAndAccumulate((int) (number % KEYS), count, Math::max);
    if (advance > 1) {
      skipped.add(advance - 1);
    }
    passed.add(Math.max(0, advance));
    return advance > 0;
  }

  /** Returns how many records the group has handled or skipped. Redeliveries do not count. */
  long count() {
    return passed.sum();
  }

  /** Returns how many records of one key the group has handled or skipped. */
  long count(int key) {
    return handledByKey.get(key);
  }

  /** The number of records that were lost, or overtaken by a later record with the same key. */
  long skipped() {
    return skipped.sum();
  }

  /** The time at which the clock was started. */
  long firstNanos() {
    return firstNanos;
  }

  /**
   * The time from the start of the clock to the backlog's last record. The handlers read the clock,
   * because the polling in {@link #await} would add a few percent to a short drain.
   */
  long elapsedNanos() {
    return elapsedNanos.get();
  }

  /**
   * Waits until the group has handled the given number of records.
   *
   * @throws IllegalStateException if a record was lost or reordered
   */
  void await(long records) throws InterruptedException {
    Waiting.until(
        "the group to handle %s records".formatted(records),
        Clients.LIMIT,
        () -> count() >= records);
    if (skipped() > 0) {
      throw new IllegalStateException(skipped() + " records were lost, or reordered in their key");
    }
  }
}
