package io.raftlog.internal.port;

import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.raft.Tenure;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.port.Probe;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.support.SliceFilter;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A log as its readers and consumers use it. Any thread may call the methods, and none of them
 * blocks.
 *
 * <p>Synchronous methods return local state, which is at least as recent as the result of any
 * completed future.
 */
public interface LogPort {
  String logId();

  LogStatus status();

  /**
   * Like {@link #status}, but cheap enough to poll, because its offsets, peers and free bytes may
   * be outdated. If two calls return the same instance, then no record, claim, commit or seek was
   * completely applied between them.
   */
  default LogStatus briefStatus() {
    return status();
  }

  /**
   * Whether this instance is a client. Unlike a member, a client may keep running while the cluster
   * is restored from a backup.
   */
  default boolean isRemote() {
    return false;
  }

  /**
   * Whether records are arriving over the network, so that a late read may only be waiting for a
   * slow link.
   */
  default boolean isDownloading() {
    return false;
  }

  /** The durable subscriptions. The caller must not change them. */
  PositionTable positions();

  /**
   * Returns how many keys of the log may wait. The result is {@code KeyProgress.FEW_KEYS}, which
   * each slice may always have, while a member may lack feature level 17.
   */
  int maxWaitingKeys();

  /**
   * Fails with {@code AccessRefusedException} if {@link #positions} is empty only because this
   * instance lacks the permission to read. The member audits such a denial as the group's {@code
   * change}.
   */
  default CompletableFuture<?> checkMayRead(SubscriptionId group, ControlRun.Seek.Mode change) {
    return CompletableFuture.completedFuture(null);
  }

  long startOffset();

  /** The end of the committed records, exclusive. */
  long endOffset();

  /**
   * Returns the first offset at or after {@code offset} that is not known to be an internal record.
   * Performs no read.
   */
  long afterInternal(long offset);

  /** The end offset of the replica that serves this instance, at the time of the call. */
  CompletableFuture<Long> currentEnd();

  /**
   * Reads; see {@link io.raftlog.RaftLog#read}. Cancelling the future ends the wait.
   *
   * @param lease counts the records against this instance's memory budget; null for a direct
   *     caller, who owns them
   */
  default CompletableFuture<ReadResult> read(
      long offset, ReadOptions options, @Nullable ReadLease lease) {
    return read(offset, options, lease, null);
  }

  /**
   * Reads the records of the slices that {@code filter} selects, or all records if it is null. The
   * result may be empty even before the end of the log. It may also include other slices' records.
   */
  CompletableFuture<ReadResult> read(
      long offset, ReadOptions options, @Nullable ReadLease lease, @Nullable SliceFilter filter);

  /**
   * Returns the log's start and end offsets without reading a record. Waits for the consistency
   * that the options request, as a read does.
   */
  CompletableFuture<ReadResult> readEnd(ReadOptions options);

  /**
   * Returns a time that the leader's clock has shown during this call, as a record's timestamp
   * would.
   *
   * @param linearizable the options of the read that reaches the leader
   */
  CompletableFuture<Long> leaderMillis(ReadOptions linearizable);

  /** See {@link io.raftlog.RaftLog#offsetAt}. */
  CompletableFuture<Long> offsetAt(long epochMillis);

  /**
   * Appends a control operation, such as an offset commit or a seek. The operation has no effect if
   * a conflicting operation enters the log first.
   */
  CompletableFuture<ControlOutcome> append(ControlRun run);

  /** Appends a commit that skips trimmed records, which a member audits if a client sends it. */
  default CompletableFuture<ControlOutcome> skipTrimmed(ControlRun.Position commit) {
    return append(commit);
  }

  long appendTimeoutNanos();

  /** The probe that reports to the log's observers; null if there are none. */
  @Nullable Probe probe();

  /**
   * Returns when this leader was elected and last confirmed by a majority, which limits the leases
   * that it may grant to consumers. Returns null unless a majority has confirmed this instance as
   * the log's leader.
   */
  default @Nullable Tenure tenure() {
    return null;
  }

  /** The nodes to which this instance must report its consumers of the log. */
  List<NodeId> peers();

  /** The {@link #peers}, and the members that have been removed since {@code sinceNanos}. */
  default Collection<NodeId> peersSince(long sinceNanos) {
    return peers();
  }
}
