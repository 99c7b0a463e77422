package io.raftlog.table.shedlock;

import io.raftlog.table.Table;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the keys of expired locks, because the table has no expiry. A sweep runs in the
 * background after as many attempts to lock as the previous sweep has left keys. Expired keys
 * therefore stay in proportion to the held locks, at a constant cost for each attempt. Thread-safe.
 */
final class ExpiredLocks {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiredLocks.class);
  private static final int MIN_ATTEMPTS_BETWEEN_SWEEPS = 16;

  private final Table table;
  private final String prefix;
  private long attemptsUntilSweep;
  private boolean isSweeping;

  ExpiredLocks(Table table, String prefix) {
    this.table = table;
    this.prefix = prefix;
  }

  /** Counts an attempt. A failed attempt starts a sweep, because the table may be full. */
  void onAttempt(boolean hasFailed) {
    if (tryBegin(hasFailed)) {
      var unused = sweep(null, 0).whenComplete(this::end);
    }
  }

  private synchronized boolean tryBegin(boolean isUrgent) {
    if ((--attemptsUntilSweep > 0 && !isUrgent) || isSweeping) {
      return false;
    }
    isSweeping = true;
    return true;
  }

  private synchronized void end(@Nullable Long kept, @Nullable Throwable thrown) {
    isSweeping = false;
    attemptsUntilSweep = Math.max(MIN_ATTEMPTS_BETWEEN_SWEEPS, kept == null ? 0 : kept);
    if (thrown != null) {
      LOG.debug(
          "log={} could not remove the expired locks under {}", table.logId(), prefix, thrown);
    }
  }

  /** Sweeps the pages after a key, and returns the total number of keys that remain. */
  private CompletableFuture<Long> sweep(@Nullable String afterKey, long keptBefore) {
    return table
        .list(prefix, afterKey)
        .thenCompose(
            page -> {
              CompletableFuture<?>[] removals =
                  page.entries().stream()
                      .filter(ExpiredLocks::isExpired)
                      .map(entry -> table.removeIf(entry.key(), entry.version()))
                      .toArray(CompletableFuture<?>[]::new);
              int size = page.entries().size();
              long kept = keptBefore + size - removals.length;
              return CompletableFuture.allOf(removals)
                  .thenCompose(
                      removed ->
                          page.hasMore()
                              ? sweep(page.entries().get(size - 1).key(), kept)
                              : CompletableFuture.completedFuture(kept));
            });
  }

  private static boolean isExpired(Table.Entry entry) {
    LockValue value = LockValue.decode(entry);
    return value != null && value.isExpired();
  }
}
