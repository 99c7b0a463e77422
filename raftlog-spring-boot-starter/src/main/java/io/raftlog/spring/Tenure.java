package io.raftlog.spring;

import io.raftlog.Feed;
import io.raftlog.LogStatus;
import io.raftlog.RaftLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The time in which a listener may run here: until it is stopped and, with a subscription, while
 * this node leads in one term. Its waits end with {@link Ended} when that time is over. The
 * listener's thread waits; any thread may end it.
 */
final class Tenure implements AutoCloseable {
  /** Unwinds the listener's thread. */
  static final class Ended extends Exception {
    private static final long serialVersionUID = 1;
  }

  private final Semaphore changes = new Semaphore(0);
  private volatile boolean ended;
  private @Nullable Feed statuses;

  /** Waits until this node leads the log, and ends this tenure when it no longer does. */
  void awaitLeadership(RaftLog log) throws Ended, InterruptedException {
    CompletableFuture<Long> term = new CompletableFuture<>();
    statuses =
        log.watchStatus(
            status -> {
              boolean leads = status.role() == LogStatus.Role.LEADER;
              if (leads) {
                term.complete(status.term());
              }
              if (!status.isAlive()
                  || (term.isDone() && (!leads || term.join() != status.term()))) {
                end();
              }
            });
    await(term);
  }

  void end() {
    ended = true;
    changes.release();
  }

  void check() throws Ended {
    if (ended) {
      throw new Ended();
    }
  }

  /** Returns a future's result, or throws its failure without a wrapper. */
  <T> T await(CompletableFuture<T> future) throws Ended, InterruptedException {
    changes.drainPermits();
    var unused = future.whenComplete((result, failure) -> changes.release());
    while (!future.isDone()) {
      check();
      changes.acquire();
    }
    try {
      return future.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  void pause(Duration time) throws Ended, InterruptedException {
    await(
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS));
  }

  @Override
  public void close() {
    if (statuses != null) {
      statuses.close();
    }
  }
}
