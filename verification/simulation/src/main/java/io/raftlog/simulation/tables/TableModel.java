package io.raftlog.simulation.tables;

import io.raftlog.Answer;
import io.raftlog.Codec;
import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Counters;
import io.raftlog.simulation.invariants.CommittedLog;
import io.raftlog.table.internal.Command;
import io.raftlog.table.internal.Outcome;
import io.raftlog.table.internal.Owner;
import io.raftlog.table.internal.Row;
import io.raftlog.table.internal.TableCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Computes the map and the elections from the whole committed log, without snapshots and without
 * the production state machine. Checks results against that model. Owned by the run's thread.
 */
final class TableModel {
  /** The position of the request id in a command's first header. */
  private static final int ID_POSITION = 20;

  /** The length of the UUID that identifies one call of the workload. */
  private static final int ID_BYTES = 36;

  private final CommittedLog committed;
  private final Counters counters;

  /** Every state of the map, by the end offset of the shortest log that produces it. */
  private final TreeMap<Long, Map<String, Row>> states = new TreeMap<>(Map.of(0L, Map.of()));

  private final Map<String, Outcome> elections = new HashMap<>();
  private final Map<String, Outcome> outcomesByRequest = new HashMap<>();
  private final Map<Long, Outcome> outcomesByOffset = new HashMap<>();
  private long index;
  private long endOffset;

  TableModel(CommittedLog committed, Counters counters) {
    this.committed = committed;
    this.counters = counters;
  }

  /** Applies the newly committed commands, and returns the end offset of the committed log. */
  long catchUp() {
    while (index < committed.lastIndex()) {
      LogEntry entry = LogEntry.parse(committed.at(++index).entry().bytes());
      for (; entry.header().kind() == EntryKind.RECORDS && entry.holds(endOffset); endOffset++) {
        if (!entry.isInternal(endOffset)) {
          apply(entry.record(endOffset));
        }
      }
    }
    return endOffset;
  }

  private void apply(LogRecord record) {
    var change = (Command.Change) decode(Command.CODEC, record.payloadBytes());
    if (change.kind() == Command.Kind.SET_OWNER) {
      outcomesByOffset.put(record.offset(), changeOwner(change, record.offset() + 1));
      return;
    }
    var header = record.headers().get(0).value().slice();
    String requestId =
        StandardCharsets.UTF_8.decode(header.slice(ID_POSITION, ID_BYTES)).toString();
    if (outcomesByRequest.containsKey(requestId)) {
      counters.add("table.changes.deduplicated");
    } else {
      outcomesByRequest.put(requestId, changeKey(change, record.offset() + 1));
    }
  }

  private Outcome changeOwner(Command.Change change, long version) {
    Outcome old =
        elections.getOrDefault(change.key(), new Outcome(Outcome.Status.APPLIED, 0, null));
    if (change.expectedVersion() != old.version()) {
      return new Outcome(Outcome.Status.CONFLICT, old.version(), old.owner());
    }
    Outcome next = new Outcome(Outcome.Status.APPLIED, version, Owner.decode(change.value()));
    elections.put(change.key(), next);
    return next;
  }

  private Outcome changeKey(Command.Change change, long version) {
    long oldVersion = versionOf(change.key());
    if (change.expectedVersion() != Command.ANY_VERSION && change.expectedVersion() != oldVersion) {
      return new Outcome(Outcome.Status.CONFLICT, oldVersion, null);
    }
    Map<String, Row> next = new TreeMap<>(states.lastEntry().getValue());
    if (change.kind() == Command.Kind.REMOVE) {
      next.remove(change.key());
    } else {
      next.put(change.key(), new Row(change.key(), version, change.value()));
    }
    states.put(version, next);
    return new Outcome(Outcome.Status.APPLIED, versionOf(change.key()), null);
  }

  long versionOf(String key) {
    Row row = states.lastEntry().getValue().get(key);
    return row == null ? 0 : row.version();
  }

  void checkElectionWrite(Answer response) {
    catchUp();
    Outcome actual = decode(Outcome.CODEC, response.value());
    Outcome expected = outcomesByOffset.get(response.offset());
    Violation.unless(
        actual.equals(expected),
        "ResultsMatchTheModel",
        () -> "got " + actual + ", but expected " + expected);
  }

  void checkChange(String requestId, TableCalls.Changed actual) {
    catchUp();
    Outcome expected = outcomesByRequest.get(requestId);
    Violation.unless(
        expected != null
            && actual.isApplied() == (expected.status() == Outcome.Status.APPLIED)
            && (!actual.isApplied() || actual.row().version() == expected.version()),
        "ResultsMatchTheModel",
        () -> "got " + actual + ", but expected " + expected);
  }

  /**
   * Checks that the selected keys had exactly these rows at some moment since the committed log
   * ended at {@code sinceOffset}.
   */
  void checkRead(long sinceOffset, Predicate<String> selects, List<Row> rows) {
    catchUp();
    List<String> actual = describe(rows.stream().filter(row -> row.version() != 0));
    Violation.unless(
        states.tailMap(states.floorKey(sinceOffset)).values().stream()
            .map(state -> describe(state.values().stream().filter(row -> selects.test(row.key()))))
            .anyMatch(actual::equals),
        "TableReadsAreLinearizable",
        () -> "no state from offset " + sinceOffset + " to " + endOffset + " has " + actual);
  }

  private static List<String> describe(Stream<Row> rows) {
    return rows.map(row -> row.key() + "@" + row.version() + Arrays.toString(row.value())).toList();
  }

  private static <T> T decode(Codec<T> codec, byte[] bytes) {
    try {
      return codec.decode(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
