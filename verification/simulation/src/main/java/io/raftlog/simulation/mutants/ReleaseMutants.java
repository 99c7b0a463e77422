package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Mistakes in replicating the logs that only other members declare. */
public final class ReleaseMutants {
  private static final String REOPENED = "replica/log/ReopenableLog.java";

  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "a reopened log forgets its term and vote",
                  "a member votes twice in a term",
                  REOPENED,
                  "hardState = viewOr(write.hardState(), hardState);",
                  ""),
              Mutant.of(
                  "a reopened log forgets its entries",
                  "acknowledged records are overwritten",
                  REOPENED,
                  "user = new User(listener, writes);",
                  "user = new User(listener, writes); if (writes > 0 && last > first) { last--; }"),
              Mutant.of(
                  "a member replicates a misspelled log",
                  "a rollout ends on an empty log",
                  "cluster/Declarations.java",
                  "(onlyAdds && !log.isUnusedImport())",
                  "true"),
              Mutant.of(
                  "a member is ready before its new log",
                  "requests fail on a ready member",
                  "cluster/FirstReadiness.java",
                  ".or(() -> awaitedBootstrap(local))",
                  ""))
          .map(Mutant::andChangesBuilders)
          .toList();

  private ReleaseMutants() {}
}
