package io.raftlog.simulation.clients;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.simulation.checkers.Violation;
import java.util.HashMap;
import java.util.Map;

/**
 * A model of the producer registrations in a committed log. Checks that fenced registrations append
 * nothing, and that the outcomes that producers received match the log.
 */
final class Registrations {
  private final Map<String, Long> currentRegistrations = new HashMap<>();
  private final Map<String, Long> nextSequence = new HashMap<>();

  /** For the index of each registration, the next sequence of its producer at that time. */
  private final Map<Long, Map<String, Long>> nextSequenceAt = new HashMap<>();

  /** Applies the next run of the log, and checks that it was valid. */
  void add(long index, RunCursor run) {
    if (run.isControl()) {
      if (run.control() instanceof ControlRun.Registration registration) {
        add(index, registration);
      }
      return;
    }
    String producer = run.producer().toString();
    long registration = run.registration();
    Violation.unless(
        registration == 0 || registration == currentRegistrations.getOrDefault(producer, 0L),
        "Fencing",
        () ->
            "entry "
                + index
                + " of "
                + producer
                + " is under "
                + registration
                + " of "
                + currentRegistrations);
    nextSequence.put(producer, run.firstSequence() + run.count());
  }

  private void add(long index, ControlRun.Registration run) {
    String producer = run.producer().toString();
    Violation.unless(
        currentRegistrations.getOrDefault(producer, 0L) == run.replaces(),
        "Fencing",
        () -> "entry " + index + " replaces " + run.replaces() + ", not " + currentRegistrations);
    currentRegistrations.put(producer, index);
    nextSequenceAt
        .computeIfAbsent(index, i -> new HashMap<>())
        .put(producer, nextSequence.getOrDefault(producer, 0L));
  }

  /** Checks the outcome of a registration against the log. */
  void check(LogClients.Registered told) {
    long index = told.outcome().currentEpoch();
    Long next = nextSequenceAt.getOrDefault(index, Map.of()).get(told.producer());
    Violation.unless(
        next != null && next == told.outcome().next(),
        "RegistrationTellsWhereItStopped",
        () -> told + ", but the log has " + next + " at entry " + index);
  }
}
