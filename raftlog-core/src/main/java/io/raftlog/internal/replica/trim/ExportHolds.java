package io.raftlog.internal.replica.trim;

import io.raftlog.internal.replica.log.LogApplier;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ReplicaParts;
import io.raftlog.internal.replica.port.FailedRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Delays the deletion of trimmed entries while an export still has to read them. Each export gets a
 * <i>hold</i>, represented by a {@link HeldLog}. Owned by the loop thread.
 */
public final class ExportHolds {
  private record FolderHold(long index, long nanos) {}

  private final ReplicaParts parts;
  private final Map<String, FolderHold> folders = new ConcurrentHashMap<>();
  private final List<HeldLog> held = new ArrayList<>();

  ExportHolds(ReplicaParts parts) {
    this.parts = parts;
  }

  /**
   * Returns a view of the log up to its current applied index, whose entries are not deleted until
   * they have been read. Any thread may call this. If the replica has stopped, the future never
   * completes.
   */
  public CompletableFuture<HeldLog> hold() {
    CompletableFuture<HeldLog> result = new CompletableFuture<>();
    parts.loop().execute(() -> begin(result));
    return result;
  }

  private void begin(CompletableFuture<HeldLog> result) {
    LogApplier applier = parts.applier();
    if (applier.isRestoring() || applier.appliedIndex() == 0) {
      result.completeExceptionally(
          new IllegalStateException(
              "the log has not been bootstrapped, or this node has not caught up"));
      return;
    }
    long durable = Math.min(parts.core().durableIndex(), applier.appliedIndex());
    long base = applier.marks().base().index();
    durable = Math.max(durable, base);
    List<LogEntry> unwritten = new ArrayList<>();
    for (long index = durable + 1; index <= applier.appliedIndex(); index++) {
      unwritten.add(Objects.requireNonNull(parts.tail().get(index)));
    }
    HeldLog log =
        new HeldLog(parts.storage(), applier.checkpoint().encode(), base, durable, unwritten);
    held.add(log);
    result.complete(log);
  }

  /**
   * Keeps the entries after an index, which a backup folder still lacks, for ten minutes or until
   * the next call for that folder. A full disk or an erasure overrides this hold. Any thread may
   * call this.
   */
  public void keepAfter(String folder, long index, long nowNanos) {
    folders.put(folder, new FolderHold(index, nowNanos));
  }

  /** Returns the last index that all backup folders have, or {@code Long.MAX_VALUE}. */
  long backedUpIndex(long nowNanos) {
    folders.values().removeIf(hold -> nowNanos - hold.nanos() >= HeldLog.MAX_STALL_NANOS);
    return folders.values().stream().mapToLong(FolderHold::index).min().orElse(Long.MAX_VALUE);
  }

  /**
   * Fetches a corrupt entry from another member. Any thread may call this. The future's result says
   * whether to retry the read. A stopped replica never completes it.
   */
  public CompletableFuture<Boolean> repair(long index, Throwable corruption) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    parts
        .loop()
        .readFailed(
            new FailedRead(
                index, corruption, () -> result.complete(true), cause -> result.complete(false)));
    return result;
  }

  /**
   * Returns the index up to which no export needs the entries, or {@code Long.MAX_VALUE} if no
   * export is running. Also removes the holds that have ended.
   */
  long deletableIndex(long nowNanos) {
    held.removeIf(log -> log.deletableIndex(nowNanos) == Long.MAX_VALUE);
    return held.stream()
        .mapToLong(log -> log.deletableIndex(nowNanos))
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
