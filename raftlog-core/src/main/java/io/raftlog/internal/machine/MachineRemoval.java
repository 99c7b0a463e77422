package io.raftlog.internal.machine;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.support.Futures;
import java.util.concurrent.CompletableFuture;

/**
 * Removes a log's state machine, by removing its internal subscriptions. A state machine that still
 * runs detects that the subscriptions are gone, and closes itself ({@link
 * MachineLog#snapshotOffset}). Any thread may call this class.
 */
public final class MachineRemoval {
  private MachineRemoval() {}

  /** Completes when the removal is committed. */
  public static CompletableFuture<Void> run(Replica replica) {
    return Futures.unwrapped(
        remove(replica, SubscriptionId.SNAPSHOT)
            .thenCompose(done -> remove(replica, SubscriptionId.APPLIED)));
  }

  /**
   * Removes a subscription. A removal must name the subscription's current generation (its
   * ownership epoch). If the leader rejects an outdated generation, this node has applied the
   * current generation by then, and retries with it.
   */
  private static CompletableFuture<Void> remove(Replica replica, SubscriptionId id) {
    Subscribed known = replica.positions().get(id);
    return replica
        .appends()
        .append(new ControlRun.Removal(id, known == null ? 1 : known.generation()))
        .thenCompose(
            outcome ->
                outcome.isDone() ? CompletableFuture.completedFuture(null) : remove(replica, id));
  }
}
