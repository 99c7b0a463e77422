package io.raftlog.benchmarks.load;

import io.raftlog.BackpressureException;
import io.raftlog.benchmarks.contender.AppendTarget;
import io.raftlog.benchmarks.contender.Payloads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * An open-loop load generator with a fixed rate, which does not depend on the outcomes of earlier
 * appends. Each append is due at a certain time, and its latency counts from that time even if it
 * was sent later. A stall therefore counts for all appends that were due during it. Used by one
 * thread, which also appends.
 *
 * <p>A thread cannot sleep for the short time between two appends, so the load wakes up every
 * millisecond and sends all appends that are due. This adds up to a millisecond to each latency. An
 * append that is rejected because of back pressure is retried a millisecond later, before all
 * others.
 */
public final class PacedRun {
  /** The highest latency that the histogram records. Longer latencies are capped. */
  private static final long HIGHEST_NANOS = TimeUnit.MINUTES.toNanos(2);

  private static final int DIGITS = 3;
  private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long MILLIS_PER_SECOND = 1_000;
  private static final long GROUP_MILLIS = 1;

  /**
   * After the end of the load, the time limit for sending appends that are late, and then again for
   * receiving outcomes.
   */
  private static final Duration DRAIN_LIMIT = Duration.ofSeconds(60);

  private final AppendTarget target;
  private final Payloads payloads;
  private final int perSecond;
  private final Duration drainLimit;
  private final Recorder latencies = new Recorder(HIGHEST_NANOS, DIGITS);
  private final LongAdder acknowledged = new LongAdder();
  private final LongAdder failed = new LongAdder();

  /**
   * Prepares a load.
   *
   * @param target the target, which must be started
   * @param payloads the payloads to append
   * @param perSecond the number of appends per second, at least 1
   */
  public PacedRun(AppendTarget target, Payloads payloads, int perSecond) {
    this(target, payloads, perSecond, DRAIN_LIMIT);
  }

  PacedRun(AppendTarget target, Payloads payloads, int perSecond, Duration drainLimit) {
    this.target = target;
    this.payloads = payloads;
    this.perSecond = perSecond;
    this.drainLimit = drainLimit;
  }

  /** The number of acknowledged appends so far, in all windows. May be called by any thread. */
  public long acknowledged() {
    return acknowledged.sum();
  }

  /**
   * Appends for some time, and waits until each append has an outcome. Blocks. Each call numbers
   * its records from 0, and its first append is due immediately.
   *
   * @param duration the time in which appends are due
   * @param eachSecond called about once a second; returns whether to continue, and must return
   *     quickly
   * @return the results
   * @throws InterruptedException if the thread is interrupted
   * @throws IllegalStateException if appends have no outcome a minute after the last one was sent
   */
  public Window run(Duration duration, BooleanSupplier eachSecond) throws InterruptedException {
    long acknowledgedBefore = acknowledged.sum();
    long failedBefore = failed.sum();
    latencies.reset();
    long startNanos = System.nanoTime();
    long due = duration.toMillis() * perSecond / MILLIS_PER_SECOND;
    long last = duration.plus(drainLimit).toNanos();
    long sent = 0;
    long lookNanos = NANOS_PER_SECOND;
    for (long now = 0; sent < due && now < last; now = System.nanoTime() - startNanos) {
      if (now >= lookNanos) {
        lookNanos += NANOS_PER_SECOND;
        if (!eachSecond.getAsBoolean()) {
          due = sent;
        }
      }
      sent = sendDue(startNanos, now, sent, due);
      Thread.sleep(GROUP_MILLIS);
    }
    awaitOutcomes(acknowledgedBefore + failedBefore + sent);
    return new Window(
        acknowledged.sum() - acknowledgedBefore,
        failed.sum() - failedBefore + due - sent,
        System.nanoTime() - startNanos,
        latencies.getIntervalHistogram());
  }

  /**
   * Sends the appends that are due, up to the first that is rejected. Returns the total number sent
   * so far.
   */
  private long sendDue(long startNanos, long now, long sent, long due) {
    long next = sent;
    while (next < due && dueNanos(next) <= now) {
      if (!append(next, startNanos + dueNanos(next))) {
        return next;
      }
      next++;
    }
    return next;
  }

  /**
   * Returns when the append with this number is due, relative to the first append. Whole seconds
   * are computed separately, to avoid an overflow.
   */
  private long dueNanos(long number) {
    return number / perSecond * NANOS_PER_SECOND
        + number % perSecond * NANOS_PER_SECOND / perSecond;
  }

  private boolean append(long number, long dueNanos) {
    CompletableFuture<?> outcome;
    try {
      outcome = target.append(payloads.create(number));
    } catch (RuntimeException e) {
      outcome = CompletableFuture.failedFuture(e);
    }
    if (isRefused(outcome)) {
      return false;
    }
    var unused = outcome.whenComplete((result, failure) -> complete(dueNanos, failure));
    return true;
  }

  /**
   * Whether an append was rejected because of back pressure, which the target reports with an
   * already failed future.
   */
  private static boolean isRefused(CompletableFuture<?> outcome) {
    if (!outcome.isCompletedExceptionally()) {
      return false;
    }
    Throwable failure = outcome.handle((result, thrown) -> thrown).join();
    return failure instanceof BackpressureException
        || (failure instanceof CompletionException
            && failure.getCause() instanceof BackpressureException);
  }

  private void complete(long dueNanos, @Nullable Throwable failure) {
    if (failure == null) {
      latencies.recordValue(Math.min(System.nanoTime() - dueNanos, HIGHEST_NANOS));
      acknowledged.increment();
      return;
    }
    failed.increment();
  }

  private void awaitOutcomes(long expected) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (acknowledged.sum() + failed.sum() < expected) {
      if (System.nanoTime() - startNanos > drainLimit.toNanos()) {
        long missing = expected - acknowledged.sum() - failed.sum();
        throw new IllegalStateException(
            missing
                + " appends without an outcome "
                + drainLimit.toSeconds()
                + " s after the load");
      }
      Thread.sleep(GROUP_MILLIS);
    }
  }

  /**
   * The results of one call of {@link #run}.
   *
   * @param acknowledged number of acknowledged appends
   * @param failed number of appends that failed, or could not be sent within a minute after the
   *     last one was due
   * @param nanos time from the start of the window to the last outcome
   * @param latencies latencies from the due time to completion, in nanoseconds
   */
  public record Window(long acknowledged, long failed, long nanos, Histogram latencies) {}
}
