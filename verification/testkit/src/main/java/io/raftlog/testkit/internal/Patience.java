package io.raftlog.testkit.internal;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/**
 * Waits for a condition, and fails if it does not become true in time.
 *
 * @param limit the longest time to wait
 */
public record Patience(Duration limit) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  /**
   * Waits until the condition holds. It polls on the calling thread, because the tests would report
   * a separate polling thread as leaked.
   */
  public void until(String what, Callable<Boolean> happened) {
    Awaitility.await(what)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(POLL_INTERVAL)
        .atMost(limit)
        .until(happened);
  }
}
