package io.raftlog.internal.handles.consume;

import io.raftlog.Batch;
import io.raftlog.LogRecord;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/** Implements {@link Batch}. Immutable. */
final class SliceBatch extends AbstractList<LogRecord> implements Batch, RandomAccess {
  private final List<LogRecord> records;
  private final int slice;
  private final int slices;
  private final long from;

  SliceBatch(List<LogRecord> records, int slice, int slices, long from) {
    this.records = records;
    this.slice = slice;
    this.slices = slices;
    this.from = from;
  }

  @Override
  public LogRecord get(int index) {
    return records.get(index);
  }

  @Override
  public int size() {
    return records.size();
  }

  @Override
  public int slice() {
    return slice;
  }

  @Override
  public int slices() {
    return slices;
  }

  @Override
  public long from() {
    return from;
  }

  long firstOffset() {
    return get(0).offset();
  }

  long lastOffset() {
    return get(size() - 1).offset();
  }
}
