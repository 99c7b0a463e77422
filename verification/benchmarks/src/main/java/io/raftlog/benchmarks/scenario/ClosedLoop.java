package io.raftlog.benchmarks.scenario;

import io.raftlog.harness.TrialException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a fixed number of calls in flight, and sums up their cost over several turns. Used by one
 * thread.
 */
final class ClosedLoop {
  /** Work that continues after the calls have completed. */
  interface Background {
    void await() throws InterruptedException;
  }

  private final int inFlight;
  private final Supplier<CompletableFuture<?>> call;
  private final Histogram latencies = new ConcurrentHistogram(3);
  private long nanos;
  private long cpuNanos;

  ClosedLoop(int inFlight, Supplier<CompletableFuture<?>> call) {
    this.inFlight = inFlight;
    this.call = call;
  }

  /**
   * Makes calls for a time, and waits for the last of them.
   *
   * @param background waits for the work that the calls have left, whose CPU time counts too
   */
  void run(Duration turn, Background background) throws InterruptedException {
    Semaphore free = new Semaphore(inFlight);
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    long cpuBefore = processCpuNanos();
    long beganNanos = System.nanoTime();
    while (System.nanoTime() - beganNanos < turn.toNanos() && failure.get() == null) {
      free.acquire();
      long calledNanos = System.nanoTime();
      var unused =
          call.get()
              .whenComplete(
                  (result, thrown) -> {
                    latencies.recordValue(System.nanoTime() - calledNanos);
                    failure.compareAndSet(null, thrown);
                    free.release();
                  });
    }
    free.acquire(inFlight);
    nanos += System.nanoTime() - beganNanos;
    background.await();
    cpuNanos += processCpuNanos() - cpuBefore;
    TrialException.unless(failure.get() == null, "a call has failed: " + failure.get());
  }

  private static long processCpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  /** Forgets the turns so far, which were the warm-up. */
  void reset() {
    latencies.reset();
    nanos = 0;
    cpuNanos = 0;
  }

  double callsPerSecond() {
    return FigureMap.perSecond(latencies.getTotalCount(), nanos);
  }

  /** Returns the rate, the median latency, and this JVM's CPU time for each call. */
  FigureMap figures() {
    return new FigureMap()
        .put("calls/s", callsPerSecond())
        .put("p50 ms", FigureMap.millis(latencies.getValueAtPercentile(50)))
        .put("CPU µs", cpuNanos / 1e3 / latencies.getTotalCount());
  }
}
