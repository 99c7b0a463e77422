package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.raft.Effects.Notice;
import io.raftlog.internal.raft.ElectionObstacles.Cause;
import io.raftlog.internal.raft.state.HardState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Collects the {@link ElectionObstacles} from the messages since this replica last had a leader.
 * Only the status and the log output depend on them. Owned by the loop thread.
 */
final class ObstacleTracker {
  private final RaftState state;
  private final Map<NodeId, Cause> causes = new TreeMap<>();

  /** The peers that have sent an election message since the last election timeout. */
  private Set<NodeId> present = new TreeSet<>();

  /** The value of {@link #present} at the last election timeout. */
  private Set<NodeId> presentBefore = Set.of();

  /** The peers whose last request to bootstrap the log has named other members. */
  private final Set<NodeId> withOtherMembers = new TreeSet<>();

  ObstacleTracker(RaftState state) {
    this.state = state;
  }

  void onElectionTimeout() {
    presentBefore = present;
    present = new TreeSet<>();
  }

  void onForeignMessage(Envelope message) {
    state.outbox.notice(Notice.Kind.FOREIGN_FORMATION, message.from());
    boolean isRestored = HardState.isUnusedImport(message.formation());
    record(message.from(), isRestored ? Cause.RESTORED : Cause.FOREIGN_FORMATION);
  }

  void onOtherHistory(NodeId peer) {
    state.outbox.notice(Notice.Kind.OTHER_HISTORY, peer);
    record(peer, Cause.OTHER_HISTORY);
  }

  /** Handles a request to bootstrap the log that names other members than this replica has. */
  void onOtherMembers(NodeId peer) {
    state.outbox.notice(Notice.Kind.MEMBERS_DIFFER, peer);
    withOtherMembers.add(peer);
  }

  /** Handles a request to bootstrap the log that names the same members as this replica has. */
  void onSameMembers(NodeId peer) {
    withOtherMembers.remove(peer);
  }

  /** Handles a pre-vote or vote request. */
  void onRequest(Envelope request) {
    present.add(request.from());
    causes.remove(request.from(), Cause.FOREIGN_FORMATION);
    causes.remove(request.from(), Cause.RESTORED);
  }

  /** Handles a response to a pre-vote or vote request. */
  void onResponse(Envelope response) {
    NodeId peer = response.from();
    present.add(peer);
    if (OlderCopyCheck.isFromOlderCopy(response)) {
      state.outbox.notice(Notice.Kind.OLDER_COPY, peer);
      record(peer, Cause.OLDER_COPY);
    } else if (!state.cluster.isVoter(response)) {
      record(peer, Cause.NO_VOTE);
    } else {
      causes.remove(peer);
    }
  }

  private void record(NodeId peer, Cause cause) {
    if (state.role().leader() == null && state.cluster.peers().contains(peer)) {
      causes.put(peer, cause);
    }
  }

  void onLeaderKnown() {
    causes.clear();
    present.clear();
    withOtherMembers.clear();
  }

  AwaitedVoters awaitedVoters() {
    if (state.role().leader() != null) {
      return AwaitedVoters.NONE;
    }
    List<NodeId> silent = silentVoters();
    return new AwaitedVoters(
        silent,
        state.cluster.otherVoters().stream()
            .filter(peer -> withOtherMembers.contains(peer) && !silent.contains(peer))
            .toList());
  }

  private List<NodeId> silentVoters() {
    Set<NodeId> silent = state.cluster.otherVoters();
    silent.removeAll(present);
    silent.removeAll(presentBefore);
    return List.copyOf(silent);
  }

  ElectionObstacles current() {
    if (state.role().leader() != null) {
      return ElectionObstacles.NONE;
    }
    Map<NodeId, Cause> all = new TreeMap<>(causes);
    if (state.hardState().isUnusedImport()) {
      // A member with another log counts as silent, because its messages are dropped.
      all.replaceAll((peer, cause) -> cause == Cause.RESTORED ? Cause.NOT_RESTORED : cause);
      silentVoters().forEach(peer -> all.put(peer, Cause.NOT_RESTORED));
    }
    if (state.copyCheck.isOlderCopy()) {
      all.put(state.config.self(), Cause.OLDER_COPY);
    }
    return new ElectionObstacles(
        all, all.containsValue(Cause.OLDER_COPY) ? silentVoters() : List.of());
  }
}
