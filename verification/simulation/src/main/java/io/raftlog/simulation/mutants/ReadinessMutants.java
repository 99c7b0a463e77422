package io.raftlog.simulation.mutants;

import java.util.List;

/** Mistakes that make a member ready although it cannot serve. */
public final class ReadinessMutants {
  public static final List<Mutant> ALL =
      List.of(
          Mutant.of(
                  "a member that cannot send is ready",
                  "a rollout continues until the majority is lost",
                  "cluster/FirstReadiness.java",
                  ".or(() -> unreachedLeader(local))",
                  "")
              .andProbesReadiness());

  private ReadinessMutants() {}
}
