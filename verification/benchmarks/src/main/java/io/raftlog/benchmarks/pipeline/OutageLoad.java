package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.harness.Waiting;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A group that drains a backlog while 1% of the keys are down. Used by one thread, except for
 * {@link #handle}.
 */
final class OutageLoad {
  /** How long a group must handle no record before its unfinished keys count as stopped. */
  static final Duration SILENCE = KeyDownException.DELAY.multipliedBy(3);

  private static final int[] HEALTHY_KEYS =
      IntStream.range(0, Arrivals.KEYS).filter(OutageLoad::isHealthy).toArray();

  private final int records;
  private final Duration silence;
  private volatile Arrivals arrivals = new Arrivals();
  private volatile boolean isOutage;
  private volatile long lastHandledNanos;

  OutageLoad(int records, Duration silence) {
    this.records = records;
    this.silence = silence;
  }

  private static boolean isHealthy(long key) {
    return key % 100 != 99;
  }

  /** Handles one record for the consumer group. May be called by any thread. */
  void handle(ByteBuffer payload) {
    long number = Arrivals.numberOf(payload);
    if (isOutage && !isHealthy(number % Arrivals.KEYS)) {
      throw new KeyDownException();
    }
    lastHandledNanos = System.nanoTime();
    arrivals.add(number);
  }

  /**
   * Drains the backlog once with no key down and once during an outage, and compares the two.
   *
   * @param rewind makes the group consume the backlog from the start
   * @throws IllegalStateException if a record of any key was lost or reordered
   */
  Map<String, Double> run(Runnable rewind) throws InterruptedException {
    arrivals = new Arrivals();
    rewind.run();
    arrivals.await(records);
    double normalRate = healthyRate();

    arrivals = new Arrivals();
    isOutage = true;
    rewind.run();
    Waiting.until(
        "the healthy keys to finish or stop",
        Clients.LIMIT,
        () -> unfinishedHealthyKeys() == 0 || isSilent());
    double stopped = 100.0 * unfinishedHealthyKeys() / HEALTHY_KEYS.length;
    double rate = healthyRate();

    isOutage = false;
    arrivals.await(records);
    return Map.of(Row.STOPPED, stopped, Row.RATE, rate, Row.RELATIVE_RATE, rate / normalRate);
  }

  private long unfinishedHealthyKeys() {
    return IntStream.of(HEALTHY_KEYS)
        .filter(key -> key + arrivals.count(key) * Arrivals.KEYS < records)
        .count();
  }

  private boolean isSilent() {
    return arrivals.count() > 0 && System.nanoTime() - lastHandledNanos > silence.toNanos();
  }

  /** Returns the healthy keys' records per second, from the first handled record to the last. */
  private double healthyRate() {
    long handled = IntStream.of(HEALTHY_KEYS).mapToLong(arrivals::count).sum();
    return handled * 1e9 / (lastHandledNanos - arrivals.firstNanos());
  }
}
