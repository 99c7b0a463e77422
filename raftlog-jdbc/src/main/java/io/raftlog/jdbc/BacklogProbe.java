package io.raftlog.jdbc;

import io.raftlog.internal.shared.ModuleThreads;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Counts an outbox's rows on demand, on another thread, so that a hung database blocks no caller.
 */
final class BacklogProbe {
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  /**
   * A count query that takes at most this long is repeated for every call. The result of a slower
   * query is cached, so that counting runs at most about 5% of the time.
   */
  private static final long CHEAP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final int REUSE_FACTOR = 20;
  private static final long MAX_REUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  record Reading(OutboxTable.Backlog backlog, String problem, long expiryNanos) {}

  private record Count(Future<?> done, long startNanos) {
    Duration age() {
      return Duration.ofNanos(System.nanoTime() - startNanos);
    }
  }

  private final Connections connections;
  private final OutboxTable table;
  private final ReentrantLock lock = new ReentrantLock();
  private final ThreadFactory threads = ModuleThreads.factory("raftlog-outbox-backlog");
  private volatile Reading last =
      new Reading(new OutboxTable.Backlog(0, Duration.ZERO), "", System.nanoTime());
  private @Nullable Count count;

  BacklogProbe(Connections connections, OutboxTable table) {
    this.connections = connections;
    this.table = table;
  }

  Reading read() {
    Count current = startIfExpired();
    try {
      if (!Threads.awaitDone(current.done, MAX_WAIT.minus(current.age()))
          && current.age().compareTo(RelayProgress.SLOW) >= 0) {
        return withProblem(
            "the database has not answered the backlog query for %d s"
                .formatted(current.age().toSeconds()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return last;
  }

  private Count startIfExpired() {
    lock.lock();
    try {
      if (count == null || (count.done.isDone() && System.nanoTime() - last.expiryNanos >= 0)) {
        count =
            new Count(
                CompletableFuture.runAsync(this::refresh, task -> threads.newThread(task).start()),
                System.nanoTime());
      }
      return count;
    } finally {
      lock.unlock();
    }
  }

  private void refresh() {
    try {
      last =
          connections.autoCommit(
              connection -> {
                long start = System.nanoTime();
                OutboxTable.Backlog backlog = table.backlog(connection);
                long took = System.nanoTime() - start;
                return new Reading(
                    backlog,
                    "",
                    start
                        + (took < CHEAP_NANOS
                            ? 0
                            : took + Math.min(took * REUSE_FACTOR, MAX_REUSE_NANOS)));
              });
    } catch (SQLException | RuntimeException e) {
      last = withProblem(Problems.describe(e));
    }
  }

  private Reading withProblem(String problem) {
    return new Reading(last.backlog, problem, System.nanoTime());
  }
}
