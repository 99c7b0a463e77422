package io.raftlog.simulation.members;

/** The kinds of changes of a cluster's members. */
public enum Change {
  ADD,
  REMOVE,
  REMOVE_LEADER,
  REPLACE,
  ADD_LEARNER,
  REMOVE_LEARNER,
  PROMOTE,
  /** Adds a node that never answers, so the change must be cancelled. */
  ADD_ABSENT
}
