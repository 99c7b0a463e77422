package io.raftlog.internal.shared;

/** What raftlog's other modules need from a producer beyond the public API. Thread-safe. */
public interface ProducerInternals {
  /**
   * Declares that the producer's owner stores each record until it is in the log, as an outbox
   * does. A close then loses nothing, and does not warn of unacknowledged records.
   */
  void markRecordsAsStored();
}
