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
   * The offsets and checksums of this producer's newest records, grouped into runs of consecutive
   * records, oldest first. Empty only if the producer has no records.
   */
  final RememberedRuns runs = new RememberedRuns();

  /**
   * How many of {@link #runs}, counted from the newest, are in the table's expiry queue. A run
   * leaves that queue when it becomes too old to remember. It then stays here only if it holds the
   * producer's last record.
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
