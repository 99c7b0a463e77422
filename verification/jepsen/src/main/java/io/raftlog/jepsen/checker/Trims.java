package io.raftlog.jepsen.checker;

import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.Operation;
import io.raftlog.jepsen.history.RecordedRun;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that the log was trimmed correctly. It examines the start offset in each {@code
 * OffsetTrimmedException}, and the start offset of each node at the end.
 */
final class Trims {
  private final RecordedRun run;
  private final Findings findings;
  private final boolean hasRetention;

  /** The offsets that consumers tried to commit over time, by subscription name. */
  private final Map<String, Highest> positions = new TreeMap<>();

  private final Highest starts = new Highest();
  private final Map<String, Highest> startsBySession = new HashMap<>();

  Trims(RecordedRun run, Findings findings) {
    this.run = run;
    this.findings = findings;
    this.hasRetention = run.hasRetention();
  }

  void check() {
    if (Set.copyOf(run.finalStarts().values()).size() > 1) {
      findings.add(Anomaly.INCONSISTENT_START, () -> "the nodes start at " + run.finalStarts());
    }
    if (hasRetention && run.startOffset() == 0) {
      findings.add(Anomaly.NOTHING_DONE, () -> "the log has a retention, but was never trimmed");
    }
    collectPositions();
    run.operations().stream()
        .filter(operation -> operation.error().equals(Event.TRIMMED))
        .sorted(Comparator.comparingLong(operation -> answer(operation).micros()))
        .forEachOrdered(this::checkTrimmed);
    run.operations().stream()
        .filter(operation -> operation.f().equals(Event.READ) && operation.ok())
        .forEachOrdered(this::checkRetained);
  }

  private void collectPositions() {
    Map<Long, Highest> byClaim = new HashMap<>();
    for (Operation operation : run.operations()) {
      Event call = operation.invoked();
      if (call.f().equals(Event.CLAIM)) {
        byClaim.put(
            call.op(), positions.computeIfAbsent(call.text("subscription"), any -> new Highest()));
      } else if (call.f().equals(Event.COMMIT)) {
        Objects.requireNonNull(byClaim.get(call.number("claim")))
            .add(call.micros(), call.number("offset"));
      }
    }
  }

  /**
   * Checks an operation that failed because its offset was trimmed. Every subscription must have
   * tried to commit up to the reported start offset. A delivery may therefore fail in this way only
   * if another consumer of its subscription has committed the record.
   */
  private void checkTrimmed(Operation operation) {
    long start = answer(operation).number("detail");
    long micros = answer(operation).micros();
    if (operation.invoked().number("offset", start) >= start || start > run.startOffset()) {
      findings.add(
          Anomaly.FALSE_TRIM, () -> "the final start is " + run.startOffset() + ": " + operation);
    }
    if (!hasRetention) {
      findings.add(Anomaly.EARLY_TRIM, () -> "the log has no retention: " + operation);
    }
    positions.forEach(
        (name, called) -> {
          if (called.before(micros) < start) {
            findings.add(Anomaly.EARLY_TRIM, () -> name + " had not committed that: " + operation);
          }
        });
    starts.add(micros, start);
    startsOfSession(operation.invoked()).add(micros, start);
  }

  /**
   * Checks that a successful read did not begin at an offset already reported as trimmed. A local
   * read must respect the trims that its own process has reported, and a linearizable read must
   * respect all reported trims.
   */
  private void checkRetained(Operation read) {
    Event call = read.invoked();
    Highest known = call.text("linearizable").equals("true") ? starts : startsOfSession(call);
    long start = known.before(call.micros());
    if (call.number("offset") < start) {
      findings.add(Anomaly.INCONSISTENT_START, () -> "the start was " + start + " before " + read);
    }
  }

  private Highest startsOfSession(Event call) {
    return startsBySession.computeIfAbsent(call.text("session"), any -> new Highest());
  }

  private static Event answer(Operation operation) {
    return Objects.requireNonNull(operation.completed());
  }
}
