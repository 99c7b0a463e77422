package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Omitted steps in the deletion of a log, and in the closing of a node or a client. */
public final class LifecycleMutants {
  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "a deleted log does not end its subscribers",
                  "a subscriber without demand never learns of the deletion",
                  "node/LocalLogs.java",
                  "log.api.drop(failure);",
                  ""),
              Mutant.of(
                  "a closing node does not flush",
                  "an append that follows consume is missing from the log",
                  "node/Node.java",
                  "flush.await(cause, threads.timer.nowNanos(), RaftLogClient.DEFAULT_CLOSE_TIMEOUT.toNanos());",
                  ""),
              Mutant.of(
                  "a closing client does not flush",
                  "the last appends are missing from the log",
                  "node/Client.java",
                  "() -> flush(cause),",
                  ""))
          .map(Mutant::andRunsClients)
          .toList();

  private LifecycleMutants() {}
}
