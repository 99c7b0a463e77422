package io.raftlog.internal.support.threads;

import io.raftlog.internal.shared.Uninterruptibly;
import io.raftlog.internal.support.Rounds;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link Rounds} on a dedicated thread. Thread-safe. */
public final class RoundThread implements Rounds {
  private static final Logger LOG = LoggerFactory.getLogger(RoundThread.class);

  private final Thread thread;
  private final LongSupplier round;
  private final AtomicBoolean isStarted = new AtomicBoolean();

  /**
   * Whether a wake-up is pending. The thread's park permit cannot record that, because any lock
   * that a round waits for may consume the permit.
   */
  private final AtomicBoolean isWoken = new AtomicBoolean();

  private volatile boolean isEnabled;

  /** The pause before the next round. Owned by the thread, once it has started. */
  private long pauseNanos;

  /** Creates the thread without starting it. */
  public RoundThread(ThreadFactory factory, LongSupplier round) {
    this.thread = factory.newThread(this::run);
    this.round = round;
  }

  @Override
  public void start(long firstPauseNanos) {
    pauseNanos = firstPauseNanos;
    isEnabled = true;
    startOnce();
  }

  @Override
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

  @Override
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
          // Logging failed too, probably for lack of memory. Nothing more can be done.
        }
      }
    }
  }

  /** Sleeps until the next round is due. Returns false if the thread should exit. */
  private boolean awaitRound() {
    Thread
        // Clear the interrupt flag. Application code may have set it, and it would make every park
        // return immediately.
        .interrupted();
    if (isEnabled && !isWoken.get()) {
      LockSupport.parkNanos(this, pauseNanos);
    }
    isWoken.set(false);
    return isEnabled;
  }

  @Override
  public void end() {
    isEnabled = false;
    LockSupport.unpark(thread);
  }

  @Override
  public void stop() throws InterruptedException {
    end();
    thread.join();
  }

  @Override
  public void awaitEnd(long deadlineNanos) {
    if (!Thread.currentThread().equals(thread)) {
      Uninterruptibly.await(
          () -> TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime()));
      thread.interrupt();
    }
  }
}
