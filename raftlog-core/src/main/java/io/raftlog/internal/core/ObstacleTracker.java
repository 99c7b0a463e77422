package io.raftlog.internal.core;

import io.raftlog.NodeId;
import io.raftlog.internal.core.Effects.Notice;
import io.raftlog.internal.format.message.Envelope;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects the {@link ElectionObstacles} from the messages since this replica last had a leader.
 * Only the status and the log output depend on them. Owned by the loop thread.
 */
final class ObstacleTracker {
  private final RaftState state;
  private final Set<NodeId> olderCopies = new TreeSet<>();
  private final Set<NodeId> foreignPeers = new TreeSet<>();

  /** The peers that have sent an election message since the last election timeout. */
  private Set<NodeId> present = new TreeSet<>();

  /** The value of {@link #present} at the last election timeout. */
  private Set<NodeId> presentBefore = Set.of();

  ObstacleTracker(RaftState state) {
    this.state = state;
  }

  void onElectionTimeout() {
    presentBefore = present;
    present = new TreeSet<>();
  }

  void onForeignMessage(NodeId peer) {
    state.outbox.notice(Notice.Kind.FOREIGN_FORMATION, peer);
    if (state.role().leader() == null && state.cluster.peers().contains(peer)) {
      foreignPeers.add(peer);
    }
  }

  /** Handles a pre-vote or vote request. */
  void onRequest(Envelope request) {
    if (state.role().leader() == null) {
      present.add(request.from());
      foreignPeers.remove(request.from());
    }
  }

  /** Handles a response to a pre-vote or vote request. */
  void onResponse(Envelope response) {
    onRequest(response);
    if (!OlderCopyCheck.isFromOlderCopy(response)) {
      olderCopies.remove(response.from());
      return;
    }
    state.outbox.notice(Notice.Kind.OLDER_COPY, response.from());
    if (state.role().leader() == null) {
      olderCopies.add(response.from());
    }
  }

  void onLeaderKnown() {
    olderCopies.clear();
    foreignPeers.clear();
    present.clear();
  }

  ElectionObstacles current() {
    if (state.role().leader() != null) {
      return ElectionObstacles.NONE;
    }
    Set<NodeId> older = new TreeSet<>(olderCopies);
    if (state.copyCheck.isOlderCopy()) {
      older.add(state.config.self());
    }
    Set<NodeId> absent = older.isEmpty() ? new TreeSet<>() : state.cluster.otherVoters();
    absent.removeAll(present);
    absent.removeAll(presentBefore);
    return new ElectionObstacles(
        List.copyOf(older), List.copyOf(absent), List.copyOf(foreignPeers));
  }
}
