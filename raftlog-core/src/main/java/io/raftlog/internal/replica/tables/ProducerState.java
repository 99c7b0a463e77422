package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.ProducerId;

/** The state of one producer in a {@link ProducerTable}. Owned by its table. */
final class ProducerState {
  final ProducerId id;
  long lastSequence = -1;

  /**
   * The index of the entry with this producer's latest registration, or 0 if it is unregistered.
   */
  long registration;

  /**
   * The random number by which the writer recognises its registration in the log; 0 if the producer
   * is unregistered.
   */
  long nonce;

  /** The log time of this producer's last append or registration. */
  long lastUsedNanos;

  /**
   * The offsets and checksums of this producer's newest runs, oldest first. Empty only if the
   * producer has no records.
   */
  final RememberedRuns runs = new RememberedRuns();

  /**
   * How many of {@link #runs}, counted from the newest, are listed in the table's queue of runs to
   * drop. A run that is not listed has already left that queue, and is kept only for the producer's
   * last record.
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
