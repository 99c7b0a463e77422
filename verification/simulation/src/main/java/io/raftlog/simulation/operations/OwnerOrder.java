package io.raftlog.simulation.operations;

import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.World;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a slice's previous owner starts no handler call after the next owner has started one.
 */
final class OwnerOrder {
  private record Call(String session, long generation) {}

  private final World world;
  private final Map<SubscriptionId, Call> newestBySlice = new HashMap<>();

  OwnerOrder(World world) {
    this.world = world;
  }

  /** Records the start of a handler call, with the slice's generation as its process knows it. */
  void begins(SubscriptionId slice, String session, long generation) {
    Call newest = newestBySlice.get(slice);
    if (newest == null || generation >= newest.generation) {
      newestBySlice.put(slice, new Call(session, generation));
    } else {
      world.report(
          new Violation(
              "OldOwnersStopFirst",
              "at %d ms, %s begins a call for %s under generation %d, after %s"
                  .formatted(world.now() / Site.MILLI, session, slice, generation, newest)));
    }
  }
}
