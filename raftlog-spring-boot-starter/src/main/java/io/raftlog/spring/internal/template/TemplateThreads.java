package io.raftlog.spring.internal.template;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.writes.CheckedFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Runs a template's timers, and chooses the thread that completes an append's future. Thread-safe.
 *
 * <p>Any thread may advance the template's queue, and so learn the outcome of any append. Two kinds
 * of thread must hand the completion over:
 *
 * <ul>
 *   <li>A thread that is making another append, because the callbacks would see its trace and its
 *       thread-local values.
 *   <li>The backoff thread, because a callback may block in {@code send} until a later backoff
 *       drains the queue.
 * </ul>
 */
public final class TemplateThreads {
  private static final Duration BACKOFF = Duration.ofMillis(100);

  /** How many callbacks may block before they delay the timeouts of other appends. */
  private static final int CALLBACK_THREADS = 16;

  /** The only future that the current thread may complete, or null if it may complete any. */
  private static final ThreadLocal<@Nullable CompletableFuture<?>> OWN_FUTURE = new ThreadLocal<>();

  private final Executor backoffs;
  private final ModuleThreads.Timer callbacks;

  public TemplateThreads(NodeId node) {
    backoffs = ModuleThreads.timer("raftlog-" + node + "-template-backoff", 1).after(BACKOFF);
    callbacks = ModuleThreads.timer("raftlog-" + node + "-template-callback", CALLBACK_THREADS);
  }

  /** Runs a call on the current thread, which meanwhile completes only the call's own future. */
  void runCall(CompletableFuture<?> own, Runnable call) {
    CompletableFuture<?> outer = OWN_FUTURE.get();
    OWN_FUTURE.set(own);
    try {
      call.run();
    } finally {
      OWN_FUTURE.set(outer);
    }
  }

  void afterBackoff(Runnable task) {
    backoffs.execute(() -> runCall(new CompletableFuture<>(), task));
  }

  /** Runs a task after a timeout, unless the future has completed by then. */
  void onTimeout(CompletableFuture<?> future, Duration timeout, Runnable task) {
    Future<?> timer = callbacks.schedule(task, timeout);
    CheckedFuture.observe(future, failure -> timer.cancel(false));
  }

  /** Runs the action that completes a future, on the current thread if that is allowed. */
  void complete(CompletableFuture<?> future, Runnable completion) {
    CompletableFuture<?> own = OWN_FUTURE.get();
    if (own == null || own == future) {
      completion.run();
    } else {
      var unused = callbacks.schedule(completion, Duration.ZERO);
    }
  }
}
