package io.raftlog.benchmarks.load;

import io.raftlog.benchmarks.contender.AppendTarget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * Measures the longest time without an acknowledged append. Thread-safe, but only the measuring
 * thread may call {@link #begin} and {@link #longestNanos}.
 */
public final class Pauses {
  private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
  private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);

  /** Starts a new measurement. */
  public void begin() {
    lastNanos.set(System.nanoTime());
    longestNanos.reset();
  }

  /** Must be called when an append was acknowledged. */
  public void acknowledged() {
    // Keep the maximum, because a thread with an older timestamp may update the field last.
    long now = System.nanoTime();
    longestNanos.accumulate(now - lastNanos.getAndAccumulate(now, Math::max));
  }

  /** The longest pause since {@link #begin}, in nanoseconds. It includes the current pause. */
  public long longestNanos() {
    return Math.max(longestNanos.get(), System.nanoTime() - lastNanos.get());
  }

  /** Wraps a target so that its acknowledgements are reported to this object. */
  public AppendTarget noting(AppendTarget target) {
    return new AppendTarget() {
      @Override
      public void awaitLeader() throws Exception {
        target.awaitLeader();
      }

      @Override
      public CompletableFuture<?> append(byte[] payload) {
        return target
            .append(payload)
            .whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    acknowledged();
                  }
                });
      }
    };
  }
}
