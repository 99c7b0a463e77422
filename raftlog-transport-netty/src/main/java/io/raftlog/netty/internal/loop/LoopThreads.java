package io.raftlog.netty.internal.loop;

import io.netty.util.concurrent.FastThreadLocalThread;
import io.raftlog.internal.shared.ThreadSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates the event loops' threads, and remembers them, so that {@link #join} can wait for them.
 * The threads are daemons, so a transport does not keep the process running. They inherit no
 * thread-local values, and use the context class loader that was current when this factory was
 * created. Any thread may call it.
 */
public final class LoopThreads implements ThreadFactory {
  private final String prefix;
  private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private volatile @Nullable Thread ended;
  private volatile @Nullable Throwable cause;

  public LoopThreads(String prefix) {
    this.prefix = prefix;
  }

  @Override
  public Thread newThread(Runnable task) {
    // Netty's thread class always inherits thread-local values, so create it on a thread that has
    // none.
    Thread thread =
        TemporaryThread.call(
            () -> new FastThreadLocalThread(() -> run(task), prefix + threads.size()));
    thread.setContextClassLoader(classLoader);
    thread.setDaemon(true);
    threads.add(thread);
    return thread;
  }

  private void run(Runnable loop) {
    try {
      loop.run();
    } catch (RuntimeException | Error e) {
      cause = e;
      throw e;
    } finally {
      ended = Thread.currentThread();
    }
  }

  /**
   * Returns an error message if an event loop thread has ended. Such a failure is permanent,
   * because Netty does not restart an event loop.
   */
  public Optional<String> findEnded() {
    if (ended == null) {
      return Optional.empty();
    }
    Throwable thrown = cause;
    return Optional.ofNullable(ended)
        .map(
            thread ->
                "network thread %s has died: %s"
                    .formatted(
                        thread.getName(),
                        thrown == null
                            ? "see Netty's log for the cause, such as an OutOfMemoryError"
                            : thrown));
  }

  /**
   * Runs the task that stops these threads on a {@link TemporaryThread}. If the caller is one of
   * these threads, it runs the task itself, because the two threads would wait for each other.
   */
  public void runShutdown(Runnable task) {
    if (isCurrent()) {
      task.run();
    } else {
      TemporaryThread.run(task);
    }
  }

  /** Whether the caller is one of these threads. */
  public boolean isCurrent() {
    return threads.contains(Thread.currentThread());
  }

  /**
   * Waits until the threads have ended, or until the deadline. An interrupt is restored afterwards.
   */
  public void join(long deadlineNanos) {
    threads.forEach(thread -> ThreadSet.join(thread, deadlineNanos));
  }
}
