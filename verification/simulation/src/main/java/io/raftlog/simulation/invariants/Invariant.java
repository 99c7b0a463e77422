package io.raftlog.simulation.invariants;

import io.raftlog.internal.format.message.Envelope;
import io.raftlog.spi.StorageWrite;
import java.util.UUID;

/** Checks a rule that the replicas of one log must keep at all times. */
interface Invariant {
  /** Called after a replica has recovered from its disk. */
  default void afterStart(ReplicaState replica) {}

  /** Called after a replica has completed a round of its loop. */
  default void afterWork(ReplicaState replica) {}

  /** Called when a replica has handed a message to its transport. */
  default void onSend(ReplicaState replica, Envelope envelope) {}

  /** Called when a replica has handed a write to its storage. */
  default void onWrite(ReplicaState replica, StorageWrite write) {}

  /** Called when the simulator has replaced a disk by an older snapshot of it. */
  default void onRestore(UUID incarnation) {}

  /** Called at the end of a run. */
  default void atEnd() {}

  /** The invariant's name in a report. */
  default String name() {
    return getClass().getSimpleName();
  }
}
