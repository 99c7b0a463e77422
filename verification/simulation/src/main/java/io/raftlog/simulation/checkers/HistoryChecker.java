package io.raftlog.simulation.checkers;

import java.util.List;

/** Checks one guarantee: compares the history of the clients with the final log. Stateless. */
public interface HistoryChecker {
  /**
   * Checks a history.
   *
   * @param history the clients' calls and their results
   * @param log the records at offsets 0, 1, 2 …
   * @throws Violation if the guarantee is broken
   */
  void check(History history, List<RecordKey> log);

  /** The checker's name in a report. */
  default String name() {
    return getClass().getSimpleName();
  }
}
