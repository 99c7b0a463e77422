package io.raftlog.jdbc;

import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.ModuleWaits;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Creates this module's pools, and waits for futures. */
final class Threads {
  private Threads() {}

  /** Returns a pool without a queue. It needs no shutdown, because idle threads end. */
  static Executor pool(String name, int maxThreads) {
    return new ThreadPoolExecutor(
        0, maxThreads, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), ModuleThreads.factory(name));
  }

  /** Waits for an operation of the log, and throws its exception unwrapped. */
  static <T> T await(Future<T> future) throws InterruptedException {
    try {
      return ModuleWaits.get(future);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  /** Returns whether the future succeeded or failed within the time. */
  static boolean awaitDone(Future<?> future, Duration limit) throws InterruptedException {
    try {
      ModuleWaits.get(future, limit.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return future.isDone();
    }
  }
}
