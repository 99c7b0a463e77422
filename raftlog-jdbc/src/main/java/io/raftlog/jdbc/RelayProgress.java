package io.raftlog.jdbc;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Tracks the progress of an outbox's {@link Relay}: the number of relayed rows, its mark (the log
 * offset up to which rows have been deleted), and any current wait or failure. Thread-safe.
 */
final class RelayProgress {
  /** The time after which a wait for the database or the log is reported as a problem. */
  static final Duration SLOW = Duration.ofSeconds(5);

  final AtomicLong relayed = new AtomicLong();
  volatile String warning = "";
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private long mark = OutboxTable.NO_MARK;
  private String failure = "";
  private String awaited = "";
  private long sinceNanos;

  long mark() {
    lock.lock();
    try {
      return mark;
    } finally {
      lock.unlock();
    }
  }

  void setMark(long newMark) {
    lock.lock();
    try {
      mark = newMark;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits up to {@link #SLOW} for the mark to pass an offset, and returns whether it has. Does not
   * wait while the relay is failing.
   */
  boolean awaitMarkBeyond(long offset) throws InterruptedException {
    lock.lock();
    try {
      long remainingNanos = SLOW.toNanos();
      while (mark <= offset && failure.isEmpty() && remainingNanos > 0) {
        remainingNanos = changed.awaitNanos(remainingNanos);
      }
      return mark > offset;
    } finally {
      lock.unlock();
    }
  }

  void waitFor(String what) {
    lock.lock();
    try {
      awaited = what;
      sinceNanos = System.nanoTime();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Records the result of a {@link Relay#step}: a description of its failure, or an empty string
   * for success. Returns whether the result differs from the previous step's.
   */
  boolean finish(String newFailure) {
    lock.lock();
    try {
      boolean hasChanged = !failure.equals(newFailure);
      failure = newFailure;
      awaited = "";
      changed.signalAll();
      return hasChanged;
    } finally {
      lock.unlock();
    }
  }

  String problem() {
    lock.lock();
    try {
      Duration waited = Duration.ofNanos(System.nanoTime() - sinceNanos);
      return awaited.isEmpty() || waited.compareTo(SLOW) < 0
          ? failure
          : "the relay has been waiting %d s for %s".formatted(waited.toSeconds(), awaited);
    } finally {
      lock.unlock();
    }
  }
}
