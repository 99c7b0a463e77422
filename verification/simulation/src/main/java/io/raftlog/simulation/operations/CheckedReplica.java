package io.raftlog.simulation.operations;

import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.cluster.LogImage;
import io.raftlog.simulation.cluster.ReplicaView;
import io.raftlog.simulation.invariants.Invariants;
import io.raftlog.spi.StorageWrite;
import java.util.List;
import java.util.UUID;

/** Runs the invariants of a log on one replica of a whole node. Owned by the run's thread. */
final class CheckedReplica extends ReplicaView {
  private final Site site;
  private final Replica replica;
  private final LogImage written;
  private final LogImage durable;

  CheckedReplica(Site site, Replica replica, LogImage written, LogImage durable) {
    super(replica);
    this.site = site;
    this.replica = replica;
    this.written = written;
    this.durable = durable;
  }

  void afterStart() {
    invariants().afterStart(this);
  }

  void afterWork() {
    // A failed or deleted replica may have stopped in the middle of a step.
    if (!replica.isClosed() || replica.briefStatus().role() != LogStatus.Role.FAILED) {
      invariants().afterWork(this);
    }
  }

  /** Checks a write, and returns the action that records it as durable. */
  Runnable onWrite(StorageWrite write) {
    Invariants invariants = invariants();
    StorageWrite unshifted = written.unshifted(write, invariants.committed());
    List<LogImage.Item> entries = written.hashed(unshifted);
    written.apply(write, entries);
    invariants.onWrite(this, unshifted);
    return () -> durable.apply(write, entries);
  }

  private Invariants invariants() {
    return site.invariants(replica.config().storageId(), core().hardState().formation());
  }

  @Override
  public NodeId node() {
    return core().config().self();
  }

  @Override
  public UUID incarnation() {
    return core().config().incarnation();
  }

  @Override
  public String name() {
    return replica.config().storageId() + " on " + super.name();
  }

  @Override
  protected LogImage written() {
    return written;
  }

  @Override
  protected LogImage durable() {
    return durable;
  }
}
