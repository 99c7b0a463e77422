package io.raftlog.internal.shared;

import io.raftlog.Producer;

/** What raftlog's other modules need from a producer beyond the public API. Thread-safe. */
public interface ProducerInternals {
  /**
   * Declares that the producer's owner stores each record until it is in the log, as an outbox
   * does. A close then loses nothing, and neither warns nor throws for unacknowledged records.
   */
  void markRecordsAsStored();

  /**
   * Keeps the instance's {@code CallBudget} from rejecting or counting this producer's appends,
   * because its owner has only a few in flight, or has charged them itself.
   */
  void exemptFromBudget();

  /** Closes the producer, and neither waits nor throws. For owners that check every future. */
  void closeNow();

  /** Calls {@link #closeNow}, or closes a producer of another implementation. */
  static void closeWithoutWaiting(Producer producer) {
    if (producer instanceof ProducerInternals internals) {
      internals.closeNow();
    } else {
      producer.close();
    }
  }
}
