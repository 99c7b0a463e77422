package io.raftlog.internal.shared;

import io.raftlog.RaftLog;
import java.util.concurrent.CompletableFuture;

/**
 * Resolves {@link io.raftlog.StartAt#latest} for a reader. Every log implements it. Thread-safe.
 */
public interface LatestStarts {
  static LatestStarts of(RaftLog log) {
    return (LatestStarts) log;
  }

  /**
   * Returns where a subscriber would start that had subscribed at the latest record at an earlier
   * moment. Catches up with a leader first.
   *
   * @param wallMillis that moment by {@link System#currentTimeMillis}
   * @param nanos that moment by {@link System#nanoTime}
   */
  CompletableFuture<Long> latestOffset(long wallMillis, long nanos);
}
