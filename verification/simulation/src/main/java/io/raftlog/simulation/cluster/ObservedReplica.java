package io.raftlog.simulation.cluster;

import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.raft.Role;
import io.raftlog.internal.raft.Standing;
import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.cluster.SimulatedDisk.OpenLog;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A replica on a {@link SimulatedNode}. Reports its elections and memberships to the run. */
final class ObservedReplica extends ReplicaView {
  private final SimulatedNode node;
  private final String logId;
  private final OpenLog storage;
  private LogStatus.Role role = LogStatus.Role.FOLLOWER;
  private boolean leads;
  private long tablesIndex;
  private @Nullable Membership membership;

  ObservedReplica(SimulatedNode node, String logId, Replica replica, OpenLog storage) {
    super(replica);
    this.node = node;
    this.logId = logId;
    this.storage = storage;
  }

  /** Called after the replica has worked; traces and counts a change of its role. */
  void worked(Replica replica) {
    if (!journal.unflushedEntries().isEmpty()) {
      node.world().counters.add("log.deferringRounds");
    }
    if (!applier.isRestoring()) {
      tablesIndex = applier.appliedIndex();
    }
    // Use the core's role, because the status shows no leader until the log is bootstrapped.
    boolean wasElected = !leads && core.role().kind() == Role.Kind.LEADER;
    leads = core.role().kind() == Role.Kind.LEADER;
    if (wasElected) {
      node.world().reachedMilestone(node.id().value(), true);
      if (core.standing() == Standing.LEARNER) {
        node.world().counters.add("members.electedWithoutVote");
      }
    }
    Membership before = membership;
    membership = core.membership();
    if (leads && membership != null && !membership.equals(before)) {
      node.world().membershipAppended(node, membership);
    }
    LogStatus status = replica.status();
    if (status.role() != role) {
      role = status.role();
      World world = node.world();
      world.counters.add("role." + role);
      world.trace(
          "role",
          node.id().value(),
          role.name().hashCode() + core.term(),
          () ->
              logId
                  + " "
                  + role
                  + " term "
                  + core.term()
                  + status.failure().map(f -> " " + f).orElse(""));
    }
  }

  long tablesIndex() {
    return tablesIndex;
  }

  boolean storageHasFailed() {
    return storage.hasReportedFailure();
  }

  @Override
  public NodeId node() {
    return node.id();
  }

  @Override
  public UUID incarnation() {
    return node.disk().incarnation();
  }

  @Override
  protected LogImage written() {
    return storage.image();
  }

  @Override
  protected LogImage durable() {
    return node.disk().durable(logId);
  }
}
