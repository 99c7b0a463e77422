package io.raftlog.internal.consumer.keys;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.KeyChanges;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.KeyUpdate;
import io.raftlog.internal.replica.log.ControlOutcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Adds a slice's waiting keys to its commits, and knows which keys the log has. Thread-safe.
 *
 * <p>A commit of many keys carries only their changes since the previous commit, and is therefore
 * sent when that commit has succeeded. After a failure, the slice must be claimed again.
 */
public final class KeyCommits {
  /**
   * The time between two periodic commits for each key, because a commit visits all keys. With
   * 100,000 keys, a slice commits once a second.
   */
  private static final long PAUSE_NANOS_PER_KEY = 10_000;

  private record Sent(KeyProgress keys, CompletableFuture<?> stored, long atNanos) {}

  private final AtomicReference<@Nullable KeyProgress> committed = new AtomicReference<>();

  /** The last commit, or null if it had no keys. */
  private volatile @Nullable Sent last;

  /** Continues from the keys that a claim has found. */
  public void load(@Nullable KeyProgress stored, long nowNanos) {
    committed.set(stored);
    last =
        stored == null
            ? null
            : new Sent(stored, CompletableFuture.completedFuture(stored), nowNanos);
  }

  /** Sends a commit with the given keys, which are null if no key waits. */
  public CompletableFuture<ControlOutcome> send(
      ControlRun.Position commit,
      @Nullable KeyProgress keys,
      Function<ControlRun, CompletableFuture<ControlOutcome>> append,
      long nowNanos) {
    Sent base = last;
    if (keys == null) {
      last = null;
      return append.apply(commit);
    }
    KeyUpdate update =
        keys.hasManyKeys() ? KeyChanges.between(base == null ? null : base.keys, keys) : keys;
    if (!update.fitsCommitOf(commit.position())) {
      throw new IllegalStateException(
          "%s cannot commit %s".formatted(commit.subscription(), update));
    }
    CompletableFuture<?> before =
        base != null && keys.hasManyKeys() ? base.stored : CompletableFuture.completedFuture(keys);
    CompletableFuture<ControlOutcome> stored =
        before
            .thenCompose(done -> append.apply(commit.withKeys(update)))
            .thenApply(
                outcome -> {
                  committed.updateAndGet(
                      old -> old == null || old.sequence() < keys.sequence() ? keys : old);
                  return outcome;
                });
    last = new Sent(keys, stored, nowNanos);
    return stored;
  }

  /** Whether the log has the same records handled, and the same waits. */
  public boolean hasCommitted(KeyProgress keys) {
    KeyProgress stored = committed.get();
    return stored != null && stored.hasSameWork(keys);
  }

  /** Whether a periodic commit must wait, because the last commit had many keys. */
  public boolean isPausing(long nowNanos) {
    Sent sent = last;
    return sent != null
        && sent.keys.hasManyKeys()
        && nowNanos - sent.atNanos < sent.keys.keys().size() * PAUSE_NANOS_PER_KEY;
  }
}
