package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import org.jspecify.annotations.Nullable;

/** The state of a candidate (§5.2). Owned by the loop thread. */
final class Candidate implements Role {
  final VoteTally tally = new VoteTally();

  /** The write that makes the candidate's vote for itself durable; the vote counts only then. */
  final long ownVoteWriteId;

  /** The pre-votes that started this election; empty after a leadership transfer. */
  final VoteTally preVotes;

  Candidate(long ownVoteWriteId, VoteTally preVotes) {
    this.ownVoteWriteId = ownVoteWriteId;
    this.preVotes = preVotes;
  }

  @Override
  public Kind kind() {
    return Kind.CANDIDATE;
  }

  @Override
  public @Nullable NodeId leader() {
    return null;
  }
}
