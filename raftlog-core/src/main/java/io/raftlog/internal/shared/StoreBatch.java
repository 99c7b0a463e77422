package io.raftlog.internal.shared;

import io.raftlog.Batch;
import io.raftlog.ConsumerStatus;
import io.raftlog.LogRecord;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** What a handler with an {@link ExternalStore} needs from a batch beyond the public API. */
public interface StoreBatch extends Batch {
  /** Returns the batch that a handler has received; see {@link Batch#of}. */
  static StoreBatch of(List<LogRecord> records) {
    return (StoreBatch) Batch.of(records);
  }

  /**
   * Returns the slice's confirmed offset, which is the offset after the last record that the
   * handler has successfully processed. If the {@link ExternalStore} has a lower offset for this
   * slice, the store has lost commits.
   *
   * @return 0 if the store has confirmed nothing; empty if the log has no confirmed offset for this
   *     slice, as in a group that was created without a store and has not confirmed a batch of the
   *     slice yet
   */
  OptionalLong confirmed();

  /**
   * Reads the confirmed offsets of all slices of the group from the log. A handler that detects
   * lost commits can use them to find the first lost offset, which may belong to another slice.
   * Other slices keep advancing, so call this method before you read the store's offsets.
   *
   * @return a snapshot in the format of {@link ExternalStore.Expected#confirmed}
   */
  Map<Integer, List<Long>> confirmedInGroup();

  /**
   * Reports something that an operator should check, without stopping the consumer. Call it while
   * the handler is running. Whenever the consumer has no other problem, {@link
   * ConsumerStatus#problem} shows its latest warning, until the consumer is closed.
   *
   * @param text what to check, which must not contain confidential data. A long text is truncated
   */
  void warn(String text);
}
