package io.raftlog.jepsen.checker;

import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.Operation;
import io.raftlog.jepsen.history.RecordedRun;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of checking a recorded run.
 *
 * @param findings the anomalies found in the run's history, such as lost writes and stale reads
 * @param brokenRules the violations reported by the simulator's checkers, which {@link
 *     SimulatorRules} runs on the same history
 * @param availability when the log made progress, compared with the periods in which progress was
 *     required
 */
public record Verdict(Findings findings, List<String> brokenRules, Availability availability) {
  /** Checks a run. */
  public static Verdict on(RecordedRun run) {
    Findings findings = new Findings();
    List<String> broken = new ArrayList<>(checkLog(run, findings));
    run.createdLogs()
        .forEach(
            (id, log) -> {
              // The checks compare a log's history with its contents at the end of the run, so
              // skip a log whose final contents were not read. Other checks report such a log as
              // LOST_LOG, LEADERLESS_LOG, UNSEEN or UNRESOLVED.
              if (!log.finalLogs().isEmpty()) {
                String prefix = "log " + id + ": ";
                checkLog(log, findings.prefixed(prefix)).forEach(rule -> broken.add(prefix + rule));
              }
            });
    new CreatedLogs(run, findings).check();
    new MachineModel(run, findings).check();
    Availability availability = Availability.of(run);
    availability.check(findings);
    checkNemesisEvents(run, findings);
    if (run.log().isEmpty() || run.operations().stream().noneMatch(Operation::ok)) {
      findings.add(Anomaly.NOTHING_DONE, () -> "nothing was appended, or nothing read in the end");
    }
    return new Verdict(findings, broken, availability);
  }

  /**
   * Checks the history of one log, and adds its anomalies to {@code findings}. Also runs the
   * simulator's checkers on the history, and returns the violations that they report.
   */
  private static List<String> checkLog(RecordedRun run, Findings findings) {
    new FinalLogs(run, findings).check();
    new Reads(run, findings).check();
    Answers.check(run, findings);
    new DurableSubscriptions(run, findings).check();
    new ConsumerGroup(run, findings).check();
    new Trims(run, findings).check();
    return SimulatorRules.check(run, findings);
  }

  private static void checkNemesisEvents(RecordedRun run, Findings findings) {
    for (Event event : run.nemesis()) {
      switch (event.f()) {
        case Event.DIED, Event.NOT_STARTED ->
            findings.add(
                Anomaly.NODE_DIED,
                () ->
                    event.text("value")
                        + " "
                        + event.f()
                        + " at "
                        + event.micros() / 1_000_000
                        + " s, see its log");
        case Event.STOPPED ->
            findings.add(
                Anomaly.NODE_DIED,
                () -> "by " + event.micros() / 1_000_000 + " s, " + event.text("value"));
        case Event.UNRESOLVED ->
            findings.add(Anomaly.UNRESOLVED, () -> event.text("value") + " had something left");
        case Event.NOT_READ ->
            findings.add(Anomaly.UNSEEN, () -> event.text("value") + " could not be read");
        case Event.NOT_SERVED ->
            findings.add(Anomaly.UNAVAILABLE, () -> "no member serves " + event.text("value"));
        case Event.NOT_CHANGED -> findings.add(Anomaly.NOT_CHANGED, () -> event.text("value"));
        case Event.NOT_READMITTED ->
            findings.add(Anomaly.NOT_READMITTED, () -> event.text("value") + " does not vote");
        default -> {}
      }
    }
  }

  /** Whether the run has no anomaly and no broken rule. */
  public boolean isValid() {
    return findings.counts().isEmpty() && brokenRules.isEmpty();
  }
}
