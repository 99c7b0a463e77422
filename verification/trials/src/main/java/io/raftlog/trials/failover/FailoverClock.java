package io.raftlog.trials.failover;

import io.raftlog.AppendResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Measures the failover time, during which no append succeeds. The measurement starts just before
 * the kill. It ends with the first acknowledgement of an append that was called after the kill and
 * stored a new record. An append that was called earlier does not count, because the old leader may
 * have committed it. A duplicate does not count, because a node can recognise it without a leader.
 * Thread-safe.
 */
final class FailoverClock {
  private final CompletableFuture<Duration> failover = new CompletableFuture<>();
  private volatile long beganNanos;
  private volatile long deadNanos;
  private volatile boolean dead;

  /** Must be called just before the kill. */
  void killing() {
    beganNanos = System.nanoTime();
  }

  /** Must be called as soon as the killed node can no longer affect the cluster. */
  void killed() {
    deadNanos = System.nanoTime();
    dead = true;
  }

  /** Must be called for every acknowledgement. */
  void acknowledged(Acknowledgement acknowledgement) {
    boolean counts =
        dead
            && acknowledgement.sentNanos() - deadNanos > 0
            && acknowledgement.result().outcome() == AppendResult.Outcome.APPENDED;
    if (counts && !failover.isDone()) {
      failover.complete(Duration.ofNanos(System.nanoTime() - beganNanos));
    }
  }

  /** Returns the measured time, as soon as it is known. */
  CompletableFuture<Duration> failover() {
    return failover;
  }
}
