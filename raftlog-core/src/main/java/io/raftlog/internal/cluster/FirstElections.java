package io.raftlog.internal.cluster;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.replica.Replica;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Starts a new log's first election without waiting for an election timeout. One connected initial
 * voter keeps requesting pre-votes until the other voters have opened the log too. Any thread may
 * add logs; the cluster thread calls {@link #work}.
 */
final class FirstElections {
  private record Election(Replica replica, long endNanos) {}

  private final ClusterContext node;
  private final Runnable wakeUp;
  private final Queue<Election> elections = new ConcurrentLinkedQueue<>();

  FirstElections(ClusterContext node, Runnable wakeUp) {
    this.node = node;
    this.wakeUp = wakeUp;
  }

  /**
   * Schedules the first election of a log that has just been opened, if this node is the voter
   * chosen to start it.
   */
  void add(String logId, Membership founders) {
    Replica replica = node.logs().replica(logId).orElseThrow();
    List<NodeId> current =
        founders.voterIds().stream().filter(id -> node.connection(id).connected()).toList();
    if (!current.isEmpty()
        && current
            .get(Math.floorMod(replica.config().storageId().hashCode(), current.size()))
            .equals(node.id())) {
      elections.add(
          new Election(replica, node.nowNanos() + replica.config().core().electionTimeoutNanos()));
      wakeUp.run();
    }
  }

  /** Retries the pending elections. Returns whether any are left. */
  boolean work(long nowNanos) {
    elections.removeIf(
        election ->
            election.replica().members().committed() != null
                || nowNanos - election.endNanos() >= 0);
    elections.forEach(election -> election.replica().members().campaign(nowNanos));
    return !elections.isEmpty();
  }
}
