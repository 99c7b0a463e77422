package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in the map and the elections of raftlog-table. */
public final class TableMutants {
  /** The table's sources, relative to the internal package of raftlog-core. */
  private static final String SOURCES =
      "../../../../../../../raftlog-table/src/main/java/io/raftlog/table/internal/";

  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "a term is counted from the response",
                  "a delayed response makes two terms overlap",
                  SOURCES + "Candidacy.java",
                  "long endNanos = call.sentNanos +",
                  "long endNanos = nanoTime.getAsLong() +"),
              Mutant.of(
                  "a rejected renewal extends the term",
                  "a lost response makes two terms overlap",
                  SOURCES + "Candidacy.java",
                  "nextCallNanos = call.sentNanos;",
                  "onOwned(call, outcome.version());"),
              Mutant.of(
                  "a candidate waits for its own lease instead of the stored lease",
                  "a candidate with a shorter lease takes over too early",
                  SOURCES + "Candidacy.java",
                  "< seen.owner.leaseNanos()",
                  "< self.leaseNanos()"),
              Mutant.of(
                      "a key's versions restart after a removal",
                      "a stale compare-and-set succeeds on a recreated key",
                      SOURCES + "TableMachine.java",
                      "Row next = new Row(change.key(), version,",
                      "Row next = new Row(change.key(), version != 0 && removed.contains(change.key()) ? old.version() + 1 : version,")
                  .and(
                      SOURCES + "TableMachine.java",
                      "rows.remove(next.key());",
                      "if (rows.remove(next.key()) != null) { removed.add(next.key()); }")
                  .and(
                      SOURCES + "TableMachine.java",
                      "private long usedBytes;",
                      "private long usedBytes; private final List<String> removed = new ArrayList<>();"),
              Mutant.of(
                  "a table retries a change with a new request id",
                  "a retry is applied twice, or turns a success into a conflict",
                  SOURCES + "TableCalls.java",
                  "log.submit(requestId, encoded)",
                  "log.submit(requestId + nanoTime.getAsLong(), encoded)"))
          .map(Mutant::andRunsTables)
          .toList();

  private TableMutants() {}
}
