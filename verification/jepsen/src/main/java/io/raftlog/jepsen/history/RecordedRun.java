package io.raftlog.jepsen.history;

import io.raftlog.simulation.checkers.History;
import io.raftlog.simulation.checkers.RecordKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The recorded history of a run, for the checkers.
 *
 * @param operations all operations, in the order of the calls
 * @param nemesis the events of the nemesis, and the states of the cluster
 * @param history the operations as the simulator's checkers need them
 * @param finalLogs the log of each node, as read at the end, by the node's name. Records before the
 *     node's start offset are reconstructed from the subscriptions' deliveries
 * @param finalStarts the start offset of each node at the end
 * @param createdLogs the appends and reads of each created log, by its id. The other components
 *     exclude these operations
 */
public record RecordedRun(
    List<Operation> operations,
    List<Event> nemesis,
    History history,
    Map<String, List<RecordKey>> finalLogs,
    Map<String, Long> finalStarts,
    Map<String, RecordedRun> createdLogs) {
  /** The operations named {@code f}, in the order of the calls. */
  public List<Operation> operations(String f) {
    return operations.stream().filter(operation -> operation.f().equals(f)).toList();
  }

  /** The highest start offset of a node at the end. */
  public long startOffset() {
    return finalStarts.values().stream().max(Long::compare).orElse(0L);
  }

  /** The offset after the last record of all acknowledged appends; 0 if there are none. */
  public long acknowledgedEnd() {
    return operations(Event.APPEND).stream()
        .filter(Operation::ok)
        .mapToLong(RecordedRun::endOffset)
        .max()
        .orElse(0);
  }

  /**
   * Returns the offset after the append's last record, or 0 for a duplicate whose offset is no
   * longer known.
   */
  private static long endOffset(Operation append) {
    long offset = Objects.requireNonNull(append.completed()).number("offset");
    return offset < 0 ? 0 : offset + append.invoked().number("count");
  }

  /** Whether the log had a retention. */
  public boolean hasRetention() {
    return nemesis.stream().anyMatch(event -> event.f().equals(Event.RETENTION));
  }

  /**
   * Sums the values of the events named {@code f}, which report a count per node, such as {@link
   * Event#SNAPSHOTS}.
   */
  public long total(String f) {
    return nemesis.stream()
        .filter(event -> event.f().equals(f))
        .mapToLong(event -> event.number("value"))
        .sum();
  }

  /** The log of the run: the longest of the nodes' final logs; empty if there is none. */
  public List<RecordKey> log() {
    List<RecordKey> longest = List.of();
    for (List<RecordKey> one : finalLogs.values()) {
      longest = one.size() > longest.size() ? one : longest;
    }
    return longest;
  }

  /** The time of the last event. */
  public long lastMicros() {
    long last = nemesis.isEmpty() ? 0 : nemesis.get(nemesis.size() - 1).micros();
    for (Operation operation : operations) {
      Event completed = operation.completed();
      last = Math.max(last, completed == null ? operation.invoked().micros() : completed.micros());
    }
    return last;
  }
}
