package io.raftlog.trials.update;

import java.util.List;
import java.util.Set;

/**
 * One node's view of a test state machine, which runs on a log created at runtime. The interface
 * uses no raftlog types, so the test can call nodes of any build across class loaders. All methods
 * block.
 */
public interface Ledger {
  /**
   * Adds an entry with this request id, and returns the number of entries. A state machine timer
   * later marks the entry as settled.
   */
  int add(String requestId);

  /** Returns the settled entries in order, using a linearizable query. */
  List<String> settled();

  void snapshot();

  /** Whether this node's state was loaded from a snapshot. */
  boolean wasLoaded();

  /**
   * Whether this node has serialized a state with at least this many entries, as it does to compare
   * checksums with the other nodes.
   */
  boolean hasSaved(int entries);

  /**
   * Returns the state machine's failure and any reported divergence from the other nodes. Empty if
   * the state machine is healthy.
   */
  List<String> troubles();

  /** Creates a log, and appends to it. */
  void createLog(String name);

  void deleteLog(String name);

  Set<String> logs();
}
