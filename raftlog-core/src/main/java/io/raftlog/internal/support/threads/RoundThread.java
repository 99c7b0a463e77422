package io.raftlog.internal.support.threads;

import io.raftlog.internal.support.NonBlockingThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs rounds on a thread of its own, which starts with the first wake-up. Any thread. */
public final class RoundThread {
  private static final Logger LOG = LoggerFactory.getLogger(RoundThread.class);

  private final Thread thread;
  private final LongSupplier round;
  private final AtomicBoolean isStarted = new AtomicBoolean();

  /** Set apart from the thread's permit, which any lock in a round may use up. */
  private volatile boolean isWoken;

  private volatile boolean isEnabled;

  /** The round returns the longest pause before the next one, in nanoseconds; it may be endless. */
  public RoundThread(String name, LongSupplier round) {
    this.thread = new NonBlockingThread(this::run, name);
    this.round = round;
  }

  /** Lets wake-ups take effect, also earlier ones. */
  public void enable() {
    isEnabled = true;
    if (isWoken) {
      wakeUp();
    }
  }

  public void wakeUp() {
    isWoken = true;
    if (isEnabled && isStarted.compareAndSet(false, true)) {
      thread.start();
    }
    LockSupport.unpark(thread);
  }

  private void run() {
    while (isEnabled) {
      isWoken = false;
      long pauseNanos = TimeUnit.SECONDS.toNanos(1);
      try {
        pauseNanos = round.getAsLong();
      } catch (Throwable e) {
        LOG.error("thread={} a round failed, will try again", thread.getName(), e);
      }
      if (!Thread.interrupted() && !isWoken) {
        LockSupport.parkNanos(this, pauseNanos);
      }
    }
  }

  /** Waits for the end of the present round, after which there is none. */
  public void stop() throws InterruptedException {
    isEnabled = false;
    wakeUp();
    thread.join();
  }
}
