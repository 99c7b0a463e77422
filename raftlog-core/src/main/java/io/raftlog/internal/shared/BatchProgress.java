package io.raftlog.internal.shared;

import io.raftlog.LogRecord;
import java.util.List;

/**
 * A batch that can be told which of its records is being handled, by a module that passes the
 * records to the application one at a time. If the application postpones a record, the next batch
 * ends before that record. Otherwise a rate-limited handler might never get through a batch.
 */
public interface BatchProgress {
  /**
   * Records that the application has accepted all records before this one, and waits for their
   * writes if they have the same key. Thread-safe.
   */
  void reached(LogRecord record);

  /** Returns the progress of a batch. It has no effect if the list did not come from a consumer. */
  static BatchProgress of(List<LogRecord> batch) {
    return batch instanceof BatchProgress progress ? progress : record -> {};
  }
}
