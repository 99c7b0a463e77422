package io.raftlog.internal.subscription;

import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.TaskTimer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Logs a rate-limited warning if subscribers are still waiting for memory or threads {@link
 * #WARN_AFTER_NANOS} after the first began to wait. Thread-safe.
 */
public final class Shortage {
  private static final long WARN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final TaskTimer timer;
  private final AtomicBoolean isWatched = new AtomicBoolean();
  private final RateLimit warnings = new RateLimit(TimeUnit.MINUTES.toNanos(1));

  public Shortage(TaskTimer timer) {
    this.timer = timer;
  }

  /**
   * Records that a subscriber begins to wait. Unless a check is already scheduled, runs {@code
   * warn} after {@link #WARN_AFTER_NANOS} if {@code lasts} is still true.
   */
  public void begins(BooleanSupplier lasts, Runnable warn) {
    if (!isWatched.getAndSet(true)) {
      timer.execute(() -> check(lasts, warn), WARN_AFTER_NANOS);
    }
  }

  private void check(BooleanSupplier lasts, Runnable warn) {
    isWatched.set(false);
    if (lasts.getAsBoolean() && warnings.isDue(timer.nowNanos())) {
      warn.run();
    }
  }
}
