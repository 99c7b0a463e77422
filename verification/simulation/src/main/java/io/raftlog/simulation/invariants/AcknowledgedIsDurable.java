package io.raftlog.simulation.invariants;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.spi.StorageWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every entry that a follower acknowledges is on its disk, and equals the leader's
 * entry (§5.3, figure 2).
 *
 * <p>There is one exception. A follower that was paused may, in one round of its loop, acknowledge
 * entries of the old leader and then replace them at the request of a newer leader. That
 * acknowledgement was true in the old term, just like one that is delayed in the network. An
 * acknowledgement for an earlier term may therefore also match the disk's content before the
 * round's write.
 */
final class AcknowledgedIsDurable implements Invariant {
  /** The log of each term's leader: the hashes of all entries up to index 0, 1, 2 and so on. */
  private final Map<Long, List<Long>> leaders = new HashMap<>();

  /**
   * The replica that truncates entries in the current round; {@link #heldBefore} has the hashes of
   * its disk before that.
   */
  private @Nullable NodeId truncating;

  private final List<Long> heldBefore = new ArrayList<>();

  @Override
  public void onWrite(ReplicaState replica, StorageWrite write) {
    if (replica.leads()) {
      long term = replica.term();
      List<Long> hashes = leaders.computeIfAbsent(term, t -> new ArrayList<>());
      for (long index = hashes.size(); index <= replica.lastIndex(); index++) {
        hashes.add(replica.prefixHashAt(index));
      }
    }
    if (write.truncateFrom() > 0) {
      truncating = replica.node();
      heldBefore.clear();
      for (long index = 0; index <= replica.durableLastIndex(); index++) {
        heldBefore.add(replica.durableHashAt(index));
      }
    }
  }

  @Override
  public void afterWork(ReplicaState replica) {
    truncating = null;
  }

  @Override
  public void onSend(ReplicaState replica, Envelope envelope) {
    if (!(envelope.message() instanceof AppendResponse response) || !response.success()) {
      return;
    }
    int match = (int) response.matchIndex();
    List<Long> leader = leaders.getOrDefault(response.term(), List.of());
    boolean isOld = response.term() < replica.term();
    boolean held =
        match < leader.size()
            && (replica.durablyHolds(match, leader.get(match))
                || (isOld && heldBefore(replica, match, leader.get(match))));
    Violation.unless(
        held, name(), () -> replica.name() + " says " + response + ", but that is not on its disk");
  }

  private boolean heldBefore(ReplicaState replica, int index, long hash) {
    return replica.node().equals(truncating)
        && index < heldBefore.size()
        && heldBefore.get(index) == hash;
  }
}
