package io.raftlog.simulation.mutants;

import java.util.List;

/** Mistakes in confirming a follower's read by its own request. */
public final class ReadMutants {
  private static final String LOGIC = "core/LeaderLogic.java";
  private static final String TRACKER = "core/ReplicationTracker.java";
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
              .andChangesMembers()
              .andIsSlow(),
          Mutant.of(
                  "the new voters alone confirm a read during a change",
                  "the old voters may have elected another leader",
                  TRACKER,
                  QUORUM,
                  "2 * state.log.membership().voters().stream().filter(m -> m.equals(follower.member()) || m.equals(state.cluster.self())).count() > state.log.membership().voters().size()")
              .andChangesMembers()
              .andIsSlow(),
          Mutant.of(
                  "a wiped disk's request confirms its read",
                  "the lost disk may have voted for another leader",
                  TRACKER,
                  QUORUM,
                  "state.log.membership().quorumMatch(m -> m.node().equals(follower.node()) || m.equals(state.cluster.self()) ? 1 : 0) == 1")
              .and(LOGIC, "|| !request.fromIncarnation().equals(p.member().incarnation())", "")
              .andIsSlow(),
          Mutant.of(
                  "a request of another term confirms its read",
                  "its sender may follow another leader",
                  LOGIC,
                  "|| request.message().term() != state.term()",
                  "")
              .andIsSlow(),
          Mutant.of(
                  "a request confirms its read before a commit in the leader's term",
                  "a new leader's commit index lacks acknowledged entries",
                  LOGIC,
                  "|| !ownTermCommitted()",
                  "")
              .andIsSlow(),
          Mutant.of(
                  "a request confirms other nodes' reads",
                  "those reads may have begun after the request was sent",
                  LOGIC,
                  "p.hasNewRead = true;",
                  "p.hasNewRead = true; leader.reads.confirmed(Long.MAX_VALUE, state.outbox.readResults());")
              .andChangesMembers()
              .andIsSlow(),
          Mutant.of(
                  "a resent request gains reads",
                  "the response to the first copy serves later reads",
                  "replica/read/ReadRounds.java",
                  "round.sentNanos = nowNanos;",
                  "round.sentNanos = nowNanos; round.group.addAll(next);")
              .andIsSlow());

  private ReadMutants() {}
}
