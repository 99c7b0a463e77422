package io.raftlog.internal.shared;

import org.jspecify.annotations.Nullable;

/**
 * Creates all of raftlog's threads. A pool starts a thread from whichever caller needs one, so a
 * thread must inherit nothing from its parent: neither thread-local values, nor the priority, nor
 * the context class loader. It is a daemon, and gets the context class loader that was current when
 * this factory was created. Immutable.
 *
 * <p>An inherited thread-local value would give a handler another request's identity or trace.
 * raftlog also avoids the common pool, which the application can saturate, and monitors, which pin
 * virtual threads before Java 24.
 */
public final class IsolatedThreads {
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

  /** Returns an unstarted thread that may block. */
  public Thread mayBlock(Runnable task, String name) {
    return configured(new Thread(null, task, name, 0, false));
  }

  /** Returns an unstarted {@link NonBlockingThread}. */
  public Thread nonBlocking(Runnable task, String name) {
    return configured(new NonBlockingThread(task, name));
  }

  @SuppressWarnings("ThreadPriorityCheck") // Only undoes the inheritance of the parent's priority.
  private Thread configured(Thread thread) {
    thread.setDaemon(true);
    thread.setPriority(Thread.NORM_PRIORITY);
    thread.setContextClassLoader(loader);
    return thread;
  }
}
