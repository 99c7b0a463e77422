package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import org.jspecify.annotations.Nullable;

/** The state of a replica that requests pre-votes (thesis §9.6). Owned by the loop thread. */
final class PreCandidate implements Role {
  final VoteTally tally = new VoteTally();

  /**
   * This replica's candidacy in the current term, or null. Late votes for that candidacy still
   * count during the pre-vote for the next term.
   */
  final @Nullable Candidate candidacy;

  PreCandidate(@Nullable Candidate candidacy) {
    this.candidacy = candidacy;
  }

  @Override
  public Kind kind() {
    return Kind.PRE_CANDIDATE;
  }

  @Override
  public @Nullable NodeId leader() {
    return null;
  }
}
