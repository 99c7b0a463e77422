package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in the leader's protection of pending dead letters. */
public final class DeadLetterMutants {
  private static final String BOOKMARKS = "deadletters/PendingDeadLetters.java";
  private static final String PROPOSER = "replica/trim/TrimProposer.java";

  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "a bookmark moves during a replay",
                  "a second attempt stores the copies again",
                  BOOKMARKS,
                  "else if (policy != Policy.REPLAYING)",
                  "else"),
              Mutant.of(
                  "a bookmark moves past a loss",
                  "the status does not report lost dead letters",
                  BOOKMARKS,
                  "!isLoss",
                  "true"),
              Mutant.of(
                  "the leader creates no bookmark",
                  "a size limit deletes dead letters silently",
                  BOOKMARKS,
                  "create(trim, id, first);",
                  ""),
              Mutant.of(
                  "a bookmark moves past records that are not indexed",
                  "a new dead letter counts as replayed",
                  "deadletters/BacklogScanner.java",
                  "isOrdinary || indexedOffset >= end",
                  "isOrdinary || indexedOffset > 0"),
              Mutant.of(
                  "an idle group's bookmark stays behind",
                  "the log retains handled dead letters, or reports a false loss",
                  BOOKMARKS,
                  "!isLoss",
                  "!isLoss && first < end"),
              Mutant.of(
                  "a bookmark ignores the log's age",
                  "one replay keeps all later dead letters from expiring",
                  BOOKMARKS,
                  "-> trim.expiredOffset()",
                  "-> 0"),
              Mutant.of(
                  "a requested trim does not wait for the bookmarks",
                  "a trim deletes dead letters silently",
                  PROPOSER,
                  "offset <= prepare(admission, offset, nowNanos).checkedOffset()",
                  "true"),
              Mutant.of(
                  "a size limit does not wait for the bookmarks",
                  "a size limit deletes dead letters silently",
                  PROPOSER,
                  "limits.checkedOffset()",
                  "Long.MAX_VALUE"))
          .map(Mutant::andTrimsDeadLetters)
          .toList();

  private DeadLetterMutants() {}
}
