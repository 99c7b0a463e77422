package io.raftlog.memory;

import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.StorageException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;

/** A key index in the heap. Used by one thread at a time, except for {@link #close}. */
final class MemoryKeyIndex implements KeyIndex {
  final UUID formation;

  private Map<ByteBuffer, NavigableSet<Long>> offsetsByLabel = new HashMap<>();
  private long startOffset;
  private long endOffset;
  private long endChecksum;
  private volatile boolean isClosed;

  MemoryKeyIndex(UUID formation) {
    this.formation = formation;
  }

  /** Closes this index, and returns an open index with its contents. */
  MemoryKeyIndex reopened() {
    close();
    MemoryKeyIndex next = new MemoryKeyIndex(formation);
    next.offsetsByLabel = offsetsByLabel;
    next.startOffset = startOffset;
    next.endOffset = endOffset;
    next.endChecksum = endChecksum;
    return next;
  }

  void close() {
    isClosed = true;
  }

  private void checkOpen() {
    if (isClosed) {
      throw new StorageException("the key index was dropped, or its storage was closed", null);
    }
  }

  @Override
  public long startOffset() {
    checkOpen();
    return startOffset;
  }

  @Override
  public long endOffset() {
    checkOpen();
    return endOffset;
  }

  @Override
  public long endChecksum() {
    checkOpen();
    return endChecksum;
  }

  @Override
  public void add(List<Row> rows, long newEndOffset, long newEndChecksum) {
    checkOpen();
    for (Row row : rows) {
      offsetsByLabel
          .computeIfAbsent(ByteBuffer.wrap(row.label()), label -> new TreeSet<>())
          .add(row.offset());
    }
    endOffset = newEndOffset;
    endChecksum = newEndChecksum;
  }

  @Override
  public long last(byte[] label, long toOffset) {
    Long last = offsetsOf(label).lower(toOffset);
    return last == null ? -1 : last;
  }

  @Override
  public long[] list(byte[] label, long fromOffset, long toOffset, int max) {
    return offsetsOf(label).subSet(fromOffset, toOffset).stream()
        .limit(max)
        .mapToLong(Long::longValue)
        .toArray();
  }

  private NavigableSet<Long> offsetsOf(byte[] label) {
    checkOpen();
    return offsetsByLabel.getOrDefault(ByteBuffer.wrap(label), Collections.emptyNavigableSet());
  }

  @Override
  public boolean trim(long newStartOffset) {
    checkOpen();
    startOffset = newStartOffset;
    endOffset = Math.max(endOffset, newStartOffset);
    offsetsByLabel.values().forEach(offsets -> offsets.headSet(newStartOffset).clear());
    offsetsByLabel.values().removeIf(NavigableSet::isEmpty);
    return false;
  }
}
