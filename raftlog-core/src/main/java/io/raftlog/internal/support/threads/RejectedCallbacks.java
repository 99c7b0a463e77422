package io.raftlog.internal.support.threads;

import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.shared.ThreadSet;
import io.raftlog.internal.support.Callbacks;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes futures when their executor rejects the task, since no future may stay incomplete.
 * Usually the executor was shut down, or cannot start a thread. Thread-safe.
 */
final class RejectedCallbacks {
  private static final Logger LOG = LoggerFactory.getLogger(RejectedCallbacks.class);

  private final ThreadPoolExecutor threads;
  private final RateLimit warnings = RateLimit.forWarnings();

  RejectedCallbacks(ThreadSet owner) {
    threads = owner.track(NodeThreads.rejectedCallbacks());
  }

  /** Stops keeping idle threads. Tasks are still accepted, because calls fail after a close. */
  void close() {
    threads.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
  }

  /**
   * Runs a task on a spare thread, or on the calling thread if there is none. Never throws.
   *
   * @param turn the rejected task. It takes its callbacks from a queue, so no callback runs twice
   *     if the executor runs the task after all
   * @param rejection the executor's exception; null if it is expected and needs no warning
   */
  void execute(Runnable turn, @Nullable Throwable rejection) {
    try {
      if (rejection != null && warnings.isDue(System.nanoTime())) {
        LOG.warn("the callback executor refused a task; other threads complete futures", rejection);
      }
      NodeThreads.executeOrReject(threads, turn);
    } catch (Throwable e) {
      Callbacks.run(turn);
    }
  }
}
