package io.raftlog.jdbc;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the progress of an outbox's {@link Relay}: the number of relayed rows, its mark (the log
 * offset up to which rows have been deleted), and any current wait or failure. Thread-safe.
 */
final class RelayProgress {
  /** The time after which a wait for the database or the log is reported as a problem. */
  static final Duration SLOW = Duration.ofSeconds(5);

  final AtomicLong relayed = new AtomicLong();
  volatile String warning = "";
  private long mark = OutboxTable.NO_MARK;
  private String failure = "";
  private String awaited = "";
  private long sinceNanos;

  synchronized long mark() {
    return mark;
  }

  synchronized void setMark(long newMark) {
    mark = newMark;
    notifyAll();
  }

  /**
   * Waits up to {@link #SLOW} for the mark to pass an offset, and returns whether it has. Does not
   * wait while the relay is failing.
   */
  synchronized boolean awaitMarkBeyond(long offset) throws InterruptedException {
    long deadline = System.nanoTime() + SLOW.toNanos();
    while (mark <= offset && failure.isEmpty() && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    return mark > offset;
  }

  synchronized void waitFor(String what) {
    awaited = what;
    sinceNanos = System.nanoTime();
  }

  /**
   * Records the result of a {@link Relay#step}: a description of its failure, or an empty string
   * for success. Returns whether the result differs from the previous step's.
   */
  synchronized boolean finish(String newFailure) {
    boolean hasChanged = !failure.equals(newFailure);
    failure = newFailure;
    awaited = "";
    notifyAll();
    return hasChanged;
  }

  synchronized String problem() {
    Duration waited = Duration.ofNanos(System.nanoTime() - sinceNanos);
    return awaited.isEmpty() || waited.compareTo(SLOW) < 0
        ? failure
        : "the relay has been waiting %d s for %s".formatted(waited.toSeconds(), awaited);
  }
}
