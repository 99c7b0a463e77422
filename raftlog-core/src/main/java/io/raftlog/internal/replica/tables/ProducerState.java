package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.ProducerId;

/** The state of one producer in a {@link ProducerTable}. Owned by its table. */
final class ProducerState {
  final ProducerId id;
  long lastSequence = -1;

  /** The index of the entry that registered it last, 0 when none has. */
  long registration;

  /** The random number by which the writer recognises that registration; 0 when there is none. */
  long nonce;

  /** Log time of its last run. */
  long lastUsedNanos;

  /** The newest runs, oldest first; empty only while it has no records. */
  final RememberedRuns runs = new RememberedRuns();

  /**
   * How many of the newest runs are in the table's queue of runs to forget. Older runs have already
   * passed through that queue.
   */
  int orderedRuns;

  /** Whether the producer has expired or been evicted. */
  boolean evicted;

  /** This producer's slot in the {@link UseOrder}. */
  int slot;

  ProducerState(ProducerId id) {
    this.id = id;
  }

  ProducerState copy() {
    ProducerState copy = new ProducerState(id);
    copy.lastSequence = lastSequence;
    copy.registration = registration;
    copy.nonce = nonce;
    copy.lastUsedNanos = lastUsedNanos;
    copy.runs.addAll(runs);
    copy.orderedRuns = orderedRuns;
    return copy;
  }
}
