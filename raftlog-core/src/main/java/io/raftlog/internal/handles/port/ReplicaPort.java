package io.raftlog.internal.handles.port;

import io.raftlog.BackpressureException;
import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.port.FeatureLevels;
import io.raftlog.internal.replica.port.Probe;
import io.raftlog.internal.replica.tables.PositionTable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A member's replica as a {@link LogPort}. Any thread; deterministic if its clock is. */
public class ReplicaPort implements LogPort {
  private final Replica replica;
  private final LongSupplier clock;

  /** Takes the steady clock. */
  public ReplicaPort(Replica replica, LongSupplier clock) {
    this.replica = replica;
    this.clock = clock;
  }

  @Override
  public String logId() {
    return replica.config().logId();
  }

  @Override
  public LogStatus status() {
    return replica.status();
  }

  @Override
  public PositionTable positions() {
    return replica.positions();
  }

  @Override
  public long startOffset() {
    return replica.reader().startOffset();
  }

  @Override
  public long endOffset() {
    return replica.reader().endOffset();
  }

  @Override
  public long afterInternal(long offset) {
    return replica.reader().afterInternal(offset);
  }

  @Override
  public CompletableFuture<Long> currentEnd() {
    return CompletableFuture.completedFuture(endOffset());
  }

  @Override
  public CompletableFuture<ReadResult> read(
      long offset, ReadOptions options, @Nullable ReadLease lease) {
    return replica.reader().read(offset, options, clock.getAsLong(), lease);
  }

  @Override
  public CompletableFuture<ReadResult> readEnd(ReadOptions options) {
    return replica.reader().readEnd(options, clock.getAsLong());
  }

  @Override
  public CompletableFuture<Long> offsetAt(long epochMillis) {
    return replica.reader().offsetAt(epochMillis);
  }

  @Override
  public CompletableFuture<ControlOutcome> append(ControlRun run) {
    List<NodeId> older =
        run instanceof ControlRun.Seek && !positions().hasSeeks()
            ? replica.members().peersBelow(FeatureLevels.SEEKS)
            : List.of();
    if (older.isEmpty()) {
      return replica.appends().append(run);
    }
    return CompletableFuture.failedFuture(
        new BackpressureException(
            "log "
                + logId()
                + ": the first seek, skip or subscription with slices waits until all members are known to run a version that has them. Nothing was changed; start or update "
                + older
                + ", then retry"));
  }

  @Override
  public long appendTimeoutNanos() {
    return replica.config().appendTimeoutNanos();
  }

  @Override
  public @Nullable Probe probe() {
    return replica.appends().probe();
  }

  @Override
  public List<NodeId> peers() {
    return replica.members().peers();
  }
}
