package io.raftlog.netty.internal.loop;

import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.Uninterruptibly;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs Netty's setup and shutdown on a new thread, and waits until that thread has ended. Any
 * thread may call it.
 *
 * <p>Netty stores thread-local state on the threads that call it. On a container's thread, that
 * state would retain the application's class loader after a redeployment. The state cannot simply
 * be cleared, because the calling thread may be an event loop of the application.
 *
 * <p>A task must not call the application's callbacks: the waiting thread may hold a lock that they
 * need, or be running the static initializer of their class.
 */
public final class TemporaryThread {
  private TemporaryThread() {}

  /** Runs a task like {@link #run}, and returns its result. */
  public static <T> T call(Supplier<T> task) {
    AtomicReference<@Nullable T> result = new AtomicReference<>();
    run(() -> result.set(task.get()));
    return Objects.requireNonNull(result.get());
  }

  /** Runs a task, and rethrows its exception. An interrupt does not end the wait, and stays set. */
  public static void run(Runnable task) {
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    Thread thread;
    try {
      thread = ModuleThreads.factory("raftlog-netty-lifecycle").newThread(task);
      thread.setUncaughtExceptionHandler((same, thrown) -> failure.set(thrown));
      thread.start();
    } catch (OutOfMemoryError noThread) {
      task.run(); // A process that has run out of threads must still be able to close its sockets.
      return;
    }
    Uninterruptibly.await(thread::join);
    Throwable thrown = failure.get();
    if (thrown instanceof Error error) {
      throw error;
    }
    if (thrown != null) {
      throw thrown instanceof RuntimeException unchecked
          ? unchecked
          : new IllegalStateException(thrown);
    }
  }
}
