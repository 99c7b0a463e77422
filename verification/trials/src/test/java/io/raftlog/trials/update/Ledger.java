package io.raftlog.trials.update;

import java.util.List;
import java.util.Set;

/**
 * A state machine on a created log, as one node runs it. Names no type of raftlog, so that the test
 * reaches nodes of any build through it. Each method blocks until it has its outcome.
 */
public interface Ledger {
  /** Adds the id to the entries, and returns their number. A timer then settles the entry. */
  int add(String requestId);

  /** The settled entries in their order, by a linearizable query. */
  List<String> settled();

  void snapshot();

  /** Whether this node's state began with a snapshot. */
  boolean wasLoaded();

  /** Whether this node has saved a state with this many entries, as a comparison does. */
  boolean hasSaved(int entries);

  /** Why the machine has stopped, and how its state differs from the others'; empty if neither. */
  List<String> troubles();

  /** Creates a log, and appends to it. */
  void createLog(String name);

  void deleteLog(String name);

  Set<String> logs();
}
