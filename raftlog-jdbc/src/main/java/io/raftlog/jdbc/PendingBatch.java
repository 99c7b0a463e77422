package io.raftlog.jdbc;

import io.raftlog.LogRecord;
import io.raftlog.internal.shared.BatchProgress;
import io.raftlog.internal.shared.StoreBatch;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The records of a redelivered batch that the database has not applied yet. Immutable. */
final class PendingBatch extends AbstractList<LogRecord> implements StoreBatch, BatchProgress {
  private final StoreBatch delivered;
  private final List<LogRecord> pending;

  PendingBatch(StoreBatch delivered, List<LogRecord> pending) {
    this.delivered = delivered;
    this.pending = pending;
  }

  @Override
  public LogRecord get(int index) {
    return pending.get(index);
  }

  @Override
  public int size() {
    return pending.size();
  }

  @Override
  public int slice() {
    return delivered.slice();
  }

  @Override
  public int slices() {
    return delivered.slices();
  }

  @Override
  public long from() {
    return delivered.from();
  }

  @Override
  public OptionalLong confirmed() {
    return delivered.confirmed();
  }

  @Override
  public Map<Integer, List<Long>> confirmedInGroup() {
    return delivered.confirmedInGroup();
  }

  @Override
  public void warn(String text) {
    delivered.warn(text);
  }

  @Override
  public void reached(LogRecord record) {
    BatchProgress.of(delivered).reached(record);
  }
}
