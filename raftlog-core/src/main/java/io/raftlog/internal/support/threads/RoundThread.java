package io.raftlog.internal.support.threads;

import io.raftlog.internal.support.NonBlockingThread;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs rounds on a thread of its own, which pauses between them until it is woken. Any thread. */
public final class RoundThread {
  private static final Logger LOG = LoggerFactory.getLogger(RoundThread.class);

  private final Thread thread;
  private final LongSupplier round;
  private final AtomicBoolean isStarted = new AtomicBoolean();

  /** Set apart from the thread's permit, which any lock in a round may use up. */
  private final AtomicBoolean isWoken = new AtomicBoolean();

  private volatile boolean isEnabled;

  /** The pause before the next round. Owned by the thread, once it has started. */
  private long pauseNanos;

  /** The round returns the longest pause before the next one, in nanoseconds; it may be endless. */
  public RoundThread(String name, LongSupplier round) {
    this(task -> new NonBlockingThread(task, name), round);
  }

  /** The same, on a thread of another kind. */
  public RoundThread(ThreadFactory factory, LongSupplier round) {
    this.thread = factory.newThread(this::run);
    this.round = round;
  }

  /** Starts the thread. The first round follows a pause, or a wake-up. */
  public void start(long firstPauseNanos) {
    pauseNanos = firstPauseNanos;
    isEnabled = true;
    startOnce();
  }

  /** Starts the thread with the first wake-up, which may have come already. */
  public void enable() {
    isEnabled = true;
    if (isWoken.get()) {
      startOnce();
    }
  }

  private void startOnce() {
    if (!isStarted.get() && isStarted.compareAndSet(false, true)) {
      thread.start();
    }
  }

  public void wakeUp() {
    if (!isWoken.getAndSet(true)) {
      LockSupport.unpark(thread);
      if (isEnabled) {
        startOnce();
      }
    }
  }

  private void run() {
    while (awaitRound()) {
      try {
        pauseNanos = round.getAsLong();
      } catch (Throwable e) {
        pauseNanos = TimeUnit.SECONDS.toNanos(1);
        try {
          LOG.error("thread={} an iteration failed and will be retried", thread.getName(), e);
        } catch (Throwable again) {
          // Out of memory for the log line too.
        }
      }
    }
  }

  /** Pauses; returns false if the thread should end. */
  private boolean awaitRound() {
    Thread.interrupted(); // an interrupt by the application's code would end every pause at once
    if (isEnabled && !isWoken.get()) {
      LockSupport.parkNanos(this, pauseNanos);
    }
    isWoken.set(false);
    return isEnabled;
  }

  /** Lets the present round be the last one. Does not wait. */
  public void end() {
    isEnabled = false;
    LockSupport.unpark(thread);
  }

  /** Waits for the end of the present round, after which there is none. */
  public void stop() throws InterruptedException {
    end();
    thread.join();
  }

  /** Waits for the thread's end until a deadline, then interrupts it. The thread itself returns. */
  public void awaitEnd(long deadlineNanos) {
    if (!Thread.currentThread().equals(thread)) {
      NodeThreads.uninterruptibly(
          () -> TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime()));
      thread.interrupt();
    }
  }
}
