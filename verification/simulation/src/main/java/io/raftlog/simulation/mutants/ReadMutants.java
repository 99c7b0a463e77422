package io.raftlog.simulation.mutants;

import java.util.List;

/**
 * Mistakes in confirming a follower's read by its own request. Random faults rarely reach the other
 * conditions of that rule, so raftlog-core tests them in {@code ReadIndexTest}, {@code
 * MembershipChangeTest} and {@code FollowerReadTest}.
 */
public final class ReadMutants {
  private static final String LOGIC = "raft/LeaderLogic.java";
  private static final String TRACKER = "raft/ReplicationTracker.java";
  private static final String QUORUM = "quorum(1, other -> other == follower ? 1 : 0) == 1";

  public static final List<Mutant> ALL =
      List.of(
          Mutant.of(
              "two of five voters confirm a read",
              "a partitioned minority serves stale reads",
              TRACKER,
              QUORUM,
              "state.log.membership().contains(follower.member())"),
          Mutant.of(
                  "a learner's request confirms its read",
                  "a deposed leader serves a learner",
                  TRACKER,
                  QUORUM,
                  QUORUM + " || state.log.membership().incarnationOf(follower.node()).isEmpty()")
              .andChangesMembers(),
          Mutant.of(
                  "a wiped disk's request confirms its read",
                  "the lost disk may have voted for another leader",
                  TRACKER,
                  QUORUM,
                  "state.log.membership().quorumMatch(m -> m.node().equals(follower.node()) || m.equals(state.cluster.self()) ? 1 : 0) == 1")
              .and(LOGIC, "|| !request.fromIncarnation().equals(p.member().incarnation())", ""),
          Mutant.of(
              "a request confirms its read before a commit in the leader's term",
              "a new leader's commit index lacks acknowledged entries",
              LOGIC,
              "|| !ownTermCommitted()",
              ""));

  private ReadMutants() {}
}
