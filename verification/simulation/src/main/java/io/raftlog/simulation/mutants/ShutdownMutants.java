package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Mistakes that make a closing member stop too early, or wait without need. */
public final class ShutdownMutants {
  private static final String TURN = "cluster/ShutdownTurn.java";

  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "a closing member polls without claiming its turn",
                  "two members count on each other, and both stop",
                  TURN,
                  "state = State.CLAIMED;\n    return polls",
                  "state = State.WAITING; return polls"),
              Mutant.of(
                      "a silent member counts as down",
                      "lost responses look like the shutdown of the whole cluster",
                      TURN,
                      "|| hasSilentVoter(reports)",
                      "")
                  .andIsSlow(),
              Mutant.of(
                  "an unready voter stands in for a ready voter",
                  "the remaining majority cannot commit",
                  TURN,
                  "-> own != MemberHealth.READY;",
                  "-> true;"),
              Mutant.of(
                  "an unready voter counts as stopping",
                  "a slow snapshot on another member ends the wait",
                  TURN,
                  "? !anyVoterReports(MemberHealth.NOT_READY, reports)",
                  "? true"),
              Mutant.of(
                  "a waiting member keeps its claim",
                  "two closing members block each other until the limit",
                  TURN,
                  "state = State.WAITING;",
                  ""),
              Mutant.of(
                  "a member waits although all members close",
                  "scaling to zero takes the whole limit",
                  TURN,
                  ".filter(voters -> !isClusterStopping(voters, responses))",
                  ""))
          .map(Mutant::andClosesMembers)
          .toList();

  private ShutdownMutants() {}
}
