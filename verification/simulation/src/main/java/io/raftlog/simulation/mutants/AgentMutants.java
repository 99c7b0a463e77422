package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/**
 * Typical bugs of the cluster's agent, and bugs that break Raft's invariants. The simulation of
 * whole nodes must find every one of them.
 */
public final class AgentMutants {
  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "empty voters bootstrap a log beside a learner",
                  "a second cluster acknowledged offset 0 again",
                  "cluster/DesiredState.java",
                  "return mayBootstrap ? plan : plan.unsettled();",
                  "return plan;"),
              Mutant.of(
                      "a log is created under a name that a builder has",
                      "a call stopped the nodes of the older release",
                      "cluster/LogCalls.java",
                      "local -> ifInNoBuilder(name, state)",
                      "local -> Optional.of(state)")
                  .and("cluster/Reconciler.java", "isHidden(log) && wasOpen", "isHidden(log)")
                  .andIsSlow(),
              Mutant.of(
                      "a node acts on a catalog that it only replays",
                      "a log that was deleted long ago kept an emptied node from starting",
                      "cluster/CatalogLog.java",
                      "return isCurrent ? Optional.of(state) : Optional.empty();",
                      "return Optional.of(state);")
                  .and(
                      "cluster/Reconciler.java",
                      "return node.builderLogs().containsKey(log.name());",
                      "return false;"),
              Mutant.of(
                  "a node that has just returned names a new log's voters",
                  "a created log never got a leader",
                  "cluster/CatalogLog.java",
                  "return Objects.requireNonNull(machine)\n        .query(read, catalog -> state)",
                  "return CompletableFuture.completedFuture(state)"),
              Mutant.of(
                      "a repeated question drops the answer of a far leader",
                      "linearizable reads never ended",
                      "replica/read/ReadRounds.java",
                      "if (round.rejected || hasOtherLeader(round) ||",
                      "if (round.id > 0 ||")
                  .andIsSlow(),
              Mutant.of(
                  "a node that has won the pre-vote leads without votes",
                  "two candidates led in the same term",
                  "raft/Elections.java",
                  "&& isWon(candidate.tally)",
                  "&& (state.log.membership() != null || isWon(candidate.tally))"),
              Mutant.of(
                  "each node puts its own time into a created log's first entry",
                  "replicas had different entries with the same index and term",
                  "replica/ReplicaMembers.java",
                  "EntryTail.founding(founders)",
                  "tail.control(new io.raftlog.internal.raft.state.WantedControl(founders), 1, 1)"),
              Mutant.of(
                  "a node commits the entries of a deposed leader",
                  "a follower applied entries that its leader had replaced",
                  "raft/FollowerLogic.java",
                  "Math.min(request.commitIndex(), verified)",
                  "Math.min(request.commitIndex(), log.lastIndex())"))
          .map(Mutant::andRunsAgents)
          .toList();

  private AgentMutants() {}
}
