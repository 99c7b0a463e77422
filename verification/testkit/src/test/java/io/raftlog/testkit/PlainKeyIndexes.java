package io.raftlog.testkit;

import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.StorageException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;

/** The key indexes of a {@link PlainStorage}, as lists of rows in the heap. Thread-safe. */
final class PlainKeyIndexes {
  /** The contents by directory and log, which outlive a storage. */
  private static final Map<Path, Map<String, Contents>> STORED = new ConcurrentHashMap<>();

  private static final class Contents {
    final UUID formation;
    final List<KeyIndex.Row> rows = new CopyOnWriteArrayList<>();
    long startOffset;
    long endOffset;
    long endChecksum;

    Contents(UUID formation) {
      this.formation = formation;
    }
  }

  private final Map<String, Contents> stored;
  private final StorageFault fault;
  private volatile boolean isClosed;

  PlainKeyIndexes(Path place, StorageFault fault) {
    this.stored = STORED.computeIfAbsent(place, unused -> new ConcurrentHashMap<>());
    this.fault = fault;
  }

  KeyIndex open(String logId, UUID formation) {
    Contents contents = stored.get(logId);
    if (contents == null
        || (!contents.formation.equals(formation) && fault != StorageFault.IGNORES_FORMATION)) {
      contents = new Contents(formation);
      stored.put(logId, contents);
    }
    if (fault == StorageFault.LOSES_ROWS_BUT_KEEPS_END_OFFSET) {
      contents.rows.clear();
    }
    return new Index(logId, contents);
  }

  void drop(String logId) {
    if (fault != StorageFault.KEEPS_DROPPED_KEY_INDEXES) {
      stored.remove(logId);
    }
  }

  void close() {
    isClosed = fault != StorageFault.USES_KEY_INDEX_AFTER_CLOSE;
  }

  private final class Index implements KeyIndex {
    private final String logId;
    private final Contents contents;

    Index(String logId, Contents contents) {
      this.logId = logId;
      this.contents = contents;
    }

    private Contents contents() {
      if (isClosed || stored.get(logId) != contents) {
        throw new StorageException("the key index was dropped or closed", null);
      }
      return contents;
    }

    @Override
    public long startOffset() {
      return contents().startOffset;
    }

    @Override
    public long endOffset() {
      return contents().endOffset;
    }

    @Override
    public long endChecksum() {
      return contents().endChecksum;
    }

    @Override
    public void add(List<Row> rows, long endOffset, long endChecksum) {
      if (contents().rows.addAll(rows) || fault != StorageFault.IGNORES_BATCHES_WITHOUT_ROWS) {
        contents.endOffset = endOffset;
        contents.endChecksum = endChecksum;
      }
    }

    @Override
    public long last(byte[] label, long toOffset) {
      long limit = fault == StorageFault.FINDS_THE_ROW_AT_THE_LIMIT ? toOffset + 1 : toOffset;
      return offsets(label, 0, limit).max().orElse(-1);
    }

    @Override
    public long[] list(byte[] label, long fromOffset, long toOffset, int max) {
      return offsets(label, fromOffset, toOffset).limit(max).toArray();
    }

    private LongStream offsets(byte[] label, long from, long to) {
      return contents().rows.stream()
          .filter(row -> row.offset() >= from && row.offset() < to)
          .filter(row -> Arrays.equals(row.label(), label))
          .mapToLong(Row::offset);
    }

    @Override
    public boolean trim(long startOffset) {
      long limit = fault == StorageFault.TRIMS_ONE_ROW_TOO_MANY ? startOffset + 1 : startOffset;
      contents().rows.removeIf(row -> row.offset() < limit);
      contents.startOffset = startOffset;
      contents.endOffset = Math.max(contents.endOffset, startOffset);
      return false;
    }
  }
}
