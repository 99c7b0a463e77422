package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs that lose or duplicate records between the log and a consumer group. */
public final class QueueMutants {
  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "appends do not wait for a new subscription",
                  "records that follow consume are trimmed or missed",
                  "consumer/GroupClaims.java",
                  "gate.holdUntil(subscribed);",
                  ""),
              Mutant.of(
                      "a new owner ignores an unsettled dead letter",
                      "the record is in the dead-letter log twice",
                      "consumer/deadletters/DeadLetters.java",
                      "position == unfinishedMoveOffset ? position + 1 : position",
                      "position")
                  .andIsSlow())
          .map(Mutant::andRunsQueues)
          .toList();

  private QueueMutants() {}
}
