package io.raftlog.simulation.invariants;

import io.raftlog.internal.format.entry.Member;

/** Gives access to the disks of all nodes, running or not. */
@FunctionalInterface
public interface ClusterState {
  /**
   * Whether a member's disk durably holds the entry at an index, and exactly the entries before it
   * that the hash covers.
   */
  boolean durablyHolds(Member member, long index, long prefixHash);
}
