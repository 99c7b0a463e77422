package io.raftlog.netty.loop;

import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Creates the event loops' threads, and remembers them, so that {@link #join} can wait for them.
 * The threads are daemons, so a transport does not keep the process running. Any thread may call
 * it.
 */
public final class LoopThreads implements ThreadFactory {
  private final String prefix;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  public LoopThreads(String prefix) {
    this.prefix = prefix;
  }

  @Override
  public Thread newThread(Runnable task) {
    Thread thread = new FastThreadLocalThread(task, prefix + threads.size());
    thread.setDaemon(true);
    threads.add(thread);
    return thread;
  }

  /** Whether the caller is one of these threads. */
  public boolean isCurrent() {
    return threads.contains(Thread.currentThread());
  }

  /**
   * Waits until the threads have ended, or until the deadline. An interrupt is restored afterwards.
   */
  public void join(long deadlineNanos) {
    boolean interrupted = Thread.interrupted();
    for (Thread thread : threads) {
      long left = deadlineNanos - System.nanoTime();
      while (thread.isAlive() && left > 0) {
        try {
          TimeUnit.NANOSECONDS.timedJoin(thread, left);
        } catch (InterruptedException e) {
          interrupted = true;
        }
        left = deadlineNanos - System.nanoTime();
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
