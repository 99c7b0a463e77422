package io.raftlog.simulation.cluster;

import io.raftlog.NodeId;
import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.Journal;
import io.raftlog.internal.replica.log.LogApplier;
import io.raftlog.simulation.invariants.ReplicaState;
import io.raftlog.spi.StoredEntry;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/**
 * Gives the invariants access to a replica's core, and to its log through two {@link LogImage}s.
 */
public abstract class ReplicaView implements ReplicaState {
  final RaftCore core;
  final LogApplier applier;
  final Journal journal;

  protected ReplicaView(Replica replica) {
    this.core = (RaftCore) fieldOf(replica, "core");
    this.applier = (LogApplier) fieldOf(replica, "applier");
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

  /** The log after all writes that the storage has received. */
  protected abstract LogImage written();

  /** The log that a restart would find. */
  protected abstract LogImage durable();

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
    return written().lastIndex() + journal.unflushedEntries().size();
  }

  @Override
  public long prefixHashAt(long index) {
    if (index > lastIndex()) {
      return -1;
    }
    return index <= written().lastIndex()
        ? written().prefixHashAt(index)
        : LogImage.extendHash(prefixHashAt(index - 1), entryAt(index));
  }

  @Override
  public StoredEntry entryAt(long index) {
    long written = written().lastIndex();
    return index <= written
        ? written().at(index).entry()
        : journal.unflushedEntries().get((int) (index - written - 1));
  }

  @Override
  public boolean durablyHolds(long index, long prefixHash) {
    return durable().holds(index, prefixHash);
  }

  @Override
  public long durableLastIndex() {
    return durable().lastIndex();
  }

  @Override
  public long durableHashAt(long index) {
    return durable().prefixHashAt(index);
  }

  @Override
  public long durableTerm() {
    return durable().decoded().term();
  }

  @Override
  public @Nullable NodeId durableVote() {
    return durable().decoded().votedFor();
  }
}
