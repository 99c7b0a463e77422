package io.raftlog.internal.consumer.delivery;

import io.raftlog.Batch;
import io.raftlog.LogRecord;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.writes.HandlerWrites;
import io.raftlog.internal.shared.BatchHistory;
import io.raftlog.internal.shared.BatchProgress;
import io.raftlog.internal.shared.StoreBatch;
import io.raftlog.internal.support.ConsumerProblem;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** Implements {@link Batch}. Thread-safe. */
final class SliceBatch extends AbstractList<LogRecord>
    implements StoreBatch, BatchHistory, BatchProgress, RandomAccess {
  private final ConsumeCall call;
  private final List<LogRecord> records;
  private final Slice slice;
  private final @Nullable HandlerWrites writes;
  private final long from;
  private final long confirmed;
  private volatile long reachedOffset = -1;

  /** Creates a batch. {@code writes} is null if the handler never receives it. */
  SliceBatch(
      ConsumeCall call,
      List<LogRecord> records,
      Slice slice,
      long from,
      @Nullable HandlerWrites writes) {
    this.writes = writes;
    this.call = call;
    this.records = records;
    this.slice = slice;
    this.from = from;
    this.confirmed = slice.claim.confirmedOffset();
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
    return slice.index;
  }

  @Override
  public int slices() {
    return slice.count;
  }

  @Override
  public long from() {
    return from;
  }

  @Override
  public OptionalLong confirmed() {
    return confirmed < 0 ? OptionalLong.empty() : OptionalLong.of(confirmed);
  }

  @Override
  public Map<Integer, List<Long>> confirmedInGroup() {
    return ConfirmedOffsets.read(call, slice.count);
  }

  @Override
  public void warn(String text) {
    slice.warning.set(ConsumerProblem.warning(text));
  }

  @Override
  public void reached(LogRecord record) {
    if (writes != null) {
      writes.beginRecord(record);
    }
    reachedOffset = record.offset();
  }

  /** Whether the application has received the records one at a time. */
  boolean isHandledSingly() {
    return reachedOffset >= 0;
  }

  /** Returns how many records the application is known to have accepted before the call failed. */
  int acceptedRecords() {
    return (int) records.stream().filter(record -> record.offset() < reachedOffset).count();
  }

  long bytes() {
    return records.stream().mapToLong(Slice::bytesOf).sum();
  }

  @Override
  public boolean failedOnPreviousOwner() {
    return slice.inheritedFailureOffset == firstOffset();
  }

  @Override
  public long precedingSeek() {
    return slice.claim.seekTo(from);
  }

  @Override
  public Map<Integer, long[]> omittedOffsets() {
    return slice.claim.oldSlices().offsets();
  }

  long firstOffset() {
    return get(0).offset();
  }

  long lastOffset() {
    return get(size() - 1).offset();
  }
}
