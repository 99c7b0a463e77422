package io.raftlog.simulation.members;

/** The kinds of membership changes. */
public enum Change {
  ADD,
  REMOVE,
  REMOVE_LEADER,
  REPLACE,
  ADD_LEARNER,
  REMOVE_LEARNER,
  PROMOTE,
  /** Adds a node that never responds, so the change must be cancelled. */
  ADD_ABSENT
}
