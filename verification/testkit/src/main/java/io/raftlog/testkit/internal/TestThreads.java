package io.raftlog.testkit.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Runs threads of a test, and reports their exceptions in {@link #join}. Owned by the test's
 * thread.
 */
public final class TestThreads {
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<Throwable> thrown = new ConcurrentLinkedQueue<>();

  public void start(Runnable task) {
    Thread thread = new Thread(task, "testkit-" + threads.size());
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((failed, e) -> thrown.add(e));
    threads.add(thread);
    thread.start();
  }

  /** Waits until all threads have ended. Fails if one of them threw an exception. */
  public void join() throws InterruptedException {
    for (Thread thread : threads) {
      thread.join();
    }
    if (!thrown.isEmpty()) {
      AssertionError failure = new AssertionError("a thread of the test failed");
      thrown.forEach(failure::addSuppressed);
      throw failure;
    }
  }
}
