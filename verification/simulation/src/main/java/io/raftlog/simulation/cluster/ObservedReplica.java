package io.raftlog.simulation.cluster;

import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.internal.core.RaftCore;
import io.raftlog.internal.core.Role;
import io.raftlog.internal.core.Standing;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.Journal;
import io.raftlog.internal.replica.log.LogApplier;
import io.raftlog.simulation.cluster.SimulatedDisk.OpenLog;
import io.raftlog.simulation.invariants.ReplicaState;
import io.raftlog.spi.StoredEntry;
import java.lang.reflect.Field;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Gives the invariants access to a replica, its core, and its writes. */
final class ObservedReplica implements ReplicaState {
  private final SimulatedNode node;
  private final String logId;
  private final RaftCore core;
  private final LogApplier applier;
  private final OpenLog storage;
  private final Journal journal;
  private LogStatus.Role role = LogStatus.Role.FOLLOWER;
  private boolean leads;
  private long tablesIndex;
  private @Nullable Membership membership;

  ObservedReplica(SimulatedNode node, String logId, Replica replica, OpenLog storage) {
    this.node = node;
    this.logId = logId;
    this.core = (RaftCore) fieldOf(replica, "core");
    this.applier = (LogApplier) fieldOf(replica, "applier");
    this.storage = storage;
    this.journal = (Journal) fieldOf(replica, "journal");
  }

  /** Reads a private field of the replica by reflection. */
  private static Object fieldOf(Replica replica, String name) {
    try {
      Field field = Replica.class.getDeclaredField(name);
      field.setAccessible(true);
      return field.get(replica);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Replica has no field " + name, e);
    }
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
  public RaftCore core() {
    return core;
  }

  @Override
  public LogApplier applier() {
    return applier;
  }

  @Override
  public long lastIndex() {
    return storage.image().lastIndex() + journal.unflushedEntries().size();
  }

  @Override
  public long prefixHashAt(long index) {
    if (index > lastIndex()) {
      return -1;
    }
    return index <= storage.image().lastIndex()
        ? storage.image().prefixHashAt(index)
        : LogImage.extendHash(prefixHashAt(index - 1), entryAt(index));
  }

  @Override
  public StoredEntry entryAt(long index) {
    long written = storage.image().lastIndex();
    return index <= written
        ? storage.image().at(index).entry()
        : journal.unflushedEntries().get((int) (index - written - 1));
  }

  @Override
  public boolean durablyHolds(long index, long prefixHash) {
    return node.disk().durable(logId).holds(index, prefixHash);
  }

  @Override
  public long durableLastIndex() {
    return node.disk().durable(logId).lastIndex();
  }

  @Override
  public long durableHashAt(long index) {
    return node.disk().durable(logId).prefixHashAt(index);
  }

  @Override
  public long durableTerm() {
    return node.disk().durable(logId).decoded().term();
  }

  @Override
  public @Nullable NodeId durableVote() {
    return node.disk().durable(logId).decoded().votedFor();
  }
}
