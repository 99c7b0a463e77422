package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.comparison.Row;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Sends records on a fixed schedule, and measures the latency from each record's due time to its
 * handler. Used by one thread, except for {@link #handled}.
 *
 * <p>The schedule runs on its own thread, from {@link #start} to {@link #stop}. It never waits for
 * an acknowledgement, and does not pause between periods. A send that blocks therefore counts for
 * all records that become due meanwhile, and a backlog carries over into the next period.
 */
final class FixedRate {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double NANOS_PER_MILLI = 1e6;
  private static final int DIGITS = 3;

  private final Source source;
  private final Clients.Sender sender;
  private final int perSecond;
  private final long firstNumber;
  private final Recorder latencies = new Recorder(DIGITS);
  private final Thread thread = new Thread(this::sendUntilStopped, "load");
  private final long startNanos = System.nanoTime();
  private long periodStartNanos = startNanos;
  private long handledInEarlierPeriods;
  private volatile boolean isStopped;
  private volatile @Nullable Exception failure;

  /** Creates a schedule whose first record is due immediately. */
  FixedRate(Source source, Clients.Sender sender, int perSecond) {
    this.source = source;
    this.sender = sender;
    this.perSecond = perSecond;
    this.firstNumber = source.sent();
  }

  /** Starts to send. The caller must not use the source until {@link #stop} has returned. */
  void start() {
    thread.setDaemon(true);
    thread.start();
  }

  private void sendUntilStopped() {
    try {
      while (!isStopped) {
        if (awaitNext()) {
          source.sendWithoutLimit(sender);
        }
      }
    } catch (InterruptedException | RuntimeException e) {
      failure = e;
    }
  }

  /**
   * Sends on the caller's thread, within the source's limit on the appends in flight, until the
   * source has sent the given number of records. This is an alternative to {@link #start}.
   */
  void sendUpTo(long records) throws InterruptedException {
    while (source.sent() < records) {
      if (awaitNext()) {
        source.send(sender);
      }
    }
  }

  /** Returns true if the next record is due. Otherwise waits for it, and returns false. */
  private boolean awaitNext() {
    long earlyNanos = dueNanos(source.sent()) - System.nanoTime();
    if (earlyNanos > 0) {
      LockSupport.parkNanos(earlyNanos);
    }
    return earlyNanos <= 0;
  }

  private long dueNanos(long number) {
    return startNanos + (long) ((number - firstNumber) * NANOS_PER_SECOND / perSecond);
  }

  /** Records that a handler has received a record for the first time. Called by any thread. */
  void handled(long number) {
    latencies.recordValue(System.nanoTime() - dueNanos(number));
  }

  /**
   * Waits for the given time, and returns the rate and the latencies of the records that were
   * handled since the previous period ended.
   *
   * @throws IllegalStateException if an append has failed
   */
  Map<String, Double> nextPeriod(Duration time) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(time.toNanos());
    throwIfFailed();
    Histogram period = latencies.getIntervalHistogram();
    long nowNanos = System.nanoTime();
    long handled = period.getTotalCount();
    if (handled == 0) {
      // An empty histogram would report no latency, so use the age of a record that still waits.
      period.recordValue(Math.max(0, nowNanos - dueNanos(firstNumber + handledInEarlierPeriods)));
    }
    Map<String, Double> figures = new HashMap<>();
    figures.put(Row.RATE, handled * NANOS_PER_SECOND / (nowNanos - periodStartNanos));
    for (double percentile : Row.PERCENTILES) {
      figures.put(
          Row.latencyAt(percentile), period.getValueAtPercentile(percentile) / NANOS_PER_MILLI);
    }
    handledInEarlierPeriods += handled;
    periodStartNanos = nowNanos;
    return figures;
  }

  /**
   * Ends the schedule. Records that are overdue are not sent.
   *
   * @throws IllegalStateException if an append has failed, or a send does not return
   */
  void stop() throws InterruptedException {
    isStopped = true;
    thread.join(Clients.LIMIT.toMillis());
    if (thread.isAlive()) {
      throw new IllegalStateException("a send was still blocked after " + Clients.LIMIT);
    }
    throwIfFailed();
  }

  private void throwIfFailed() {
    Exception cause = failure;
    if (cause != null) {
      throw new IllegalStateException("the producer stopped: " + cause, cause);
    }
  }
}
