package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.contender.Payloads;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** A producer, and a group that follows the end of its topic. Used by one thread. */
final class LiveLoad {
  static final String TOPIC = "live";
  private static final int IN_FLIGHT = 1_024;
  private static final int PER_SECOND = 500;

  private final Arrivals arrivals = new Arrivals();
  private final Source source;
  private volatile LongConsumer stopwatch = number -> {};

  LiveLoad(Payloads payloads) {
    source = new Source(payloads, IN_FLIGHT);
  }

  /** Handles one record for the consumer group. May be called by any thread. */
  void handle(ByteBuffer payload) {
    long number = Arrivals.numberOf(payload);
    stopwatch.accept(number);
    arrivals.add(number);
  }

  /** Appends as fast as possible, and returns the rate up to the last handled record. */
  Map<String, Double> saturate(Clients.Sender sender, Duration duration)
      throws InterruptedException {
    long before = source.sent();
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < duration.toNanos()) {
      source.send(sender);
    }
    finish();
    return Map.of(Row.RATE, (source.sent() - before) * 1e9 / (System.nanoTime() - startNanos));
  }

  /** Appends 500 records a second, and returns the latency from each append call to its handler. */
  Map<String, Double> pace(Clients.Sender sender, Duration duration) throws InterruptedException {
    AtomicLongArray sentNanos =
        new AtomicLongArray((int) (duration.toMillis() * PER_SECOND / 1_000));
    Histogram latencies = new ConcurrentHistogram(3);
    long first = source.sent();
    stopwatch =
        number -> {
          if (number >= first) {
            latencies.recordValue(System.nanoTime() - sentNanos.get((int) (number - first)));
          }
        };
    long startNanos = System.nanoTime();
    for (int i = 0; i < sentNanos.length(); i++) {
      LockSupport.parkNanos(
          startNanos + TimeUnit.SECONDS.toNanos(i) / PER_SECOND - System.nanoTime());
      sentNanos.set(i, System.nanoTime());
      source.send(sender);
    }
    finish();
    stopwatch = number -> {};
    return Map.of(
        Row.P50,
        latencies.getValueAtPercentile(50) / 1e6,
        Row.P99,
        latencies.getValueAtPercentile(99) / 1e6);
  }

  private void finish() throws InterruptedException {
    source.flush();
    arrivals.await(source.sent());
  }
}
