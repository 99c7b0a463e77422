package io.raftlog.rocksdb;

import io.raftlog.rocksdb.index.Database;
import io.raftlog.rocksdb.index.Layout;
import io.raftlog.rocksdb.wal.EntryLocation;
import io.raftlog.rocksdb.wal.WalRecord;
import java.util.List;

/** Consecutive entries of one log in one file of the write-ahead log. Used by one thread. */
final class Span {
  /**
   * The bytes that a write-ahead log record needs for each entry, in addition to the entry itself.
   */
  private static final int OVERHEAD_BYTES = WalRecord.OPERATION_BYTES + Layout.KEY_BYTES;

  final int log;
  final long file;
  final long fromIndex;

  /** The index after the last entry. */
  final long toIndex;

  private long bytes = -1;

  Span(int log, long file, long fromIndex, long toIndex) {
    this.log = log;
    this.file = file;
    this.fromIndex = fromIndex;
    this.toIndex = toIndex;
  }

  boolean overlaps(int otherLog, long from, long to) {
    return log == otherLog && fromIndex < to && from < toIndex;
  }

  /**
   * Returns the size of the entries on disk, which is computed once. The size of a long span is
   * estimated from its first entries. The sample covers as many entries as one {@link EntryMove}
   * can write, so the size of a moved span is exact. An underestimate could make the span's new
   * file look mostly unused, and compaction would move the span again and again.
   */
  long bytes(Database database) {
    if (bytes < 0) {
      long to = Math.min(toIndex, fromIndex + EntryMove.MAX_ENTRIES);
      List<EntryLocation> locations =
          UsedFiles.read(database, log, used -> used.locations(fromIndex, to, Long.MAX_VALUE));
      long sum = locations.stream().mapToLong(location -> OVERHEAD_BYTES + location.length()).sum();
      bytes = sum * (toIndex - fromIndex) / (to - fromIndex);
    }
    return bytes;
  }
}
