package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/**
 * Mutants that inject typical bugs into membership changes. The simulator must find every one of
 * them.
 */
public final class MemberMutants {
  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "voters change without a joint membership",
                  "two majorities did not overlap",
                  "raft/MembershipChanges.java",
                  "membership.changingTo(next)",
                  "membership.changingTo(next).settled()"),
              Mutant.of(
                  "a joint membership needs only the new voters",
                  "the old and the new majority decided apart",
                  "format/entry/Membership.java",
                  "Math.min(incoming, majority(outgoing, match))",
                  "incoming"),
              Mutant.of(
                  "a plan is carried out before an entry of the term is committed",
                  "single-server changes of two terms competed",
                  "raft/MembershipChanges.java",
                  "Math.max(leader.firstIndex, state.log.membershipIndex())",
                  "state.log.membershipIndex()"),
              Mutant.of(
                  "a learner counts towards a commit",
                  "a node without a vote was part of the quorum",
                  "raft/ReplicationTracker.java",
                  "FollowerProgress::matchIndex);",
                  "voter -> followers().stream().filter(p -> p == voter || state.log.membership().incarnationOf(p.node()).isEmpty()).mapToLong(FollowerProgress::matchIndex).max().orElse(0));"),
              Mutant.of(
                  "a removed node deposes the leader",
                  "a removed server disrupted the cluster with its terms",
                  "raft/RaftCore.java",
                  "if (!state.cluster.admits(envelope)) {",
                  "if (!state.cluster.admits(envelope)) { if (envelope.message().term() > term()) { state.becomeFollower(envelope.message().term(), null, nowNanos); }"),
              Mutant.of(
                  "a leader with an older plan undoes a change",
                  "a stale configuration was applied again",
                  "raft/MembershipChanges.java",
                  "planVersion > membership.planVersion()",
                  "planVersion != membership.planVersion()"))
          .map(Mutant::andChangesMembers)
          .toList();

  private MemberMutants() {}
}
