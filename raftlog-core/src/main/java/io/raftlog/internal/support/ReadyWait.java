package io.raftlog.internal.support;

import io.raftlog.internal.shared.NonBlockingThread;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Blocks until a node or client is ready. Readiness is polled, because it also depends on the time,
 * and no event announces it. Thread-safe.
 */
public final class ReadyWait {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private ReadyWait() {}

  /**
   * Waits until {@code problem} returns empty.
   *
   * @param instance names the node or client in the timeout's message
   * @param problem returns why the instance is not ready, and throws if it never will be
   */
  public static void await(String instance, Duration timeout, Supplier<Optional<String>> problem)
      throws InterruptedException, TimeoutException {
    if (Objects.requireNonNull(timeout, "timeout must not be null").isNegative()) {
      throw new IllegalArgumentException("timeout must not be negative, but was " + timeout);
    }
    NonBlockingThread.checkMayWait("Call awaitReady from another thread, or use isReady");
    long startNanos = System.nanoTime();
    long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    for (Optional<String> why = problem.get(); why.isPresent(); why = problem.get()) {
      long remainingNanos = timeoutNanos - (System.nanoTime() - startNanos);
      if (remainingNanos <= 0) {
        throw new TimeoutException(
            "%s is not ready after %s ms: %s".formatted(instance, timeout.toMillis(), why.get()));
      }
      TimeUnit.NANOSECONDS.sleep(Math.min(remainingNanos, POLL_NANOS));
    }
  }
}
