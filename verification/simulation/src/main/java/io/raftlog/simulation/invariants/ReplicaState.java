package io.raftlog.simulation.invariants;

import io.raftlog.NodeId;
import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.raft.Role;
import io.raftlog.internal.replica.log.LogApplier;
import io.raftlog.spi.StoredEntry;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The state of one running replica, for the invariants. */
public interface ReplicaState {
  /** The replica's node. */
  NodeId node();

  /** The incarnation of the node's disk, which was created when the disk was formatted. */
  UUID incarnation();

  /** The state of the Raft algorithm. */
  RaftCore core();

  /** The tables, and the range of readable records. */
  LogApplier applier();

  /** The index of the replica's last entry, including entries not yet handed to the storage. */
  long lastIndex();

  /** The hash of all entries up to an index; 0 for index 0, -1 after the last entry. */
  long prefixHashAt(long index);

  /** The entry at an index, which must exist. */
  StoredEntry entryAt(long index);

  /**
   * Whether the disk durably holds the entry at an index, and exactly the entries before it that
   * the hash covers.
   */
  boolean durablyHolds(long index, long prefixHash);

  /** The index of the last durable entry. */
  long durableLastIndex();

  /** Like {@link #prefixHashAt}, for the durable entries. */
  long durableHashAt(long index);

  /** The durable term, which a restart would find. */
  long durableTerm();

  /** The durable vote, which a restart would find. */
  @Nullable NodeId durableVote();

  /** The replica's current term. */
  default long term() {
    return core().term();
  }

  /** Whether the replica is the leader of its term. */
  default boolean leads() {
    return core().role().kind() == Role.Kind.LEADER;
  }

  /** The replica's name in messages. */
  default String name() {
    return node() + " in term " + core().term();
  }
}
