package io.raftlog.jepsen.checker;

import io.raftlog.jepsen.history.RecordedRun;
import io.raftlog.simulation.checkers.HistoryChecker;
import io.raftlog.simulation.checkers.HistoryCheckers;
import io.raftlog.simulation.checkers.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the simulator's checkers on a recorded run. */
final class SimulatorRules {
  /**
   * Maps the simulator's rule names to the anomalies that only its checkers detect. The checkers in
   * this package detect and count all other anomalies.
   */
  private static final Map<String, Anomaly> ANOMALIES =
      Map.of(
          "MonotonicReads", Anomaly.NONMONOTONIC_POLL,
          "ReadYourWrites", Anomaly.READ_YOUR_WRITES,
          "RealTimeOrder", Anomaly.STALE_READ);

  private SimulatorRules() {}

  /** Returns the message of each broken rule. */
  static List<String> check(RecordedRun run, Findings findings) {
    List<String> broken = new ArrayList<>();
    for (HistoryChecker checker : HistoryCheckers.ALL) {
      try {
        checker.check(run.history(), run.log());
      } catch (Violation violation) {
        broken.add(String.valueOf(violation.getMessage()));
        Anomaly anomaly = ANOMALIES.get(violation.rule());
        if (anomaly == null) {
          break; // the checkers that follow assume that the log itself is correct
        }
        findings.add(anomaly, () -> String.valueOf(violation.getMessage()));
      }
    }
    return broken;
  }
}
