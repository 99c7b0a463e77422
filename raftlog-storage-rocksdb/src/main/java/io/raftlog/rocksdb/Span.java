package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.index.Layout;
import io.raftlog.rocksdb.internal.wal.EntryLocation;
import io.raftlog.rocksdb.internal.wal.EntryReader;
import io.raftlog.rocksdb.internal.wal.WalDirectory;
import io.raftlog.rocksdb.internal.wal.WalRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/** Consecutive entries of one log in one file of the write-ahead log. Used by one thread. */
final class Span {
  /**
   * The bytes that a write-ahead log record needs for each entry, in addition to the entry itself.
   */
  private static final int OVERHEAD_BYTES = WalRecord.OPERATION_BYTES + Layout.KEY_BYTES;

  /** An estimate divides the span into this many parts, and samples the start of each part. */
  private static final int PARTS = 8;

  private static final int SAMPLE_ENTRIES = 32;

  /** The maximum number of locations that an exact measurement keeps in memory. */
  private static final int PAGE_ENTRIES = 8192;

  /** Entries are scattered only if one disk read fetches fewer of them than this, on average. */
  private static final int SCATTERED_ENTRIES_PER_READ = 20;

  /** Entries are scattered only if one disk read fetches fewer bytes than this, on average. */
  private static final int SCATTERED_BYTES_PER_READ = 32 << 10;

  final int log;
  final long file;
  final long fromIndex;

  /** The index after the last entry. */
  final long toIndex;

  private long bytes = -1;

  /** The number of entries whose locations were read to measure the span. */
  private long measuredEntries;

  /** How many of the measured entries are too far from their predecessor to share its disk read. */
  private long measuredGaps;

  Span(int log, long file, long fromIndex, long toIndex) {
    this.log = log;
    this.file = file;
    this.fromIndex = fromIndex;
    this.toIndex = toIndex;
  }

  boolean overlaps(int otherLog, long from, long to) {
    return log == otherLog && fromIndex < to && from < toIndex;
  }

  long entries() {
    return toIndex - fromIndex;
  }

  /**
   * Returns the size of the entries on disk, which is computed once. Every start needs the size of
   * every span, so a long span is only sampled, unless {@link #measureExactly} was called.
   */
  long bytes(Database database, WalDirectory directory) {
    if (bytes < 0) {
      bytes = UsedFiles.read(database, log, used -> estimate(used, directory));
    }
    return bytes;
  }

  /** Replaces the estimated size by the exact size, which reads the location of every entry. */
  void measureExactly(Database database) {
    measuredEntries = 0;
    measuredGaps = 0;
    bytes = UsedFiles.read(database, log, used -> sum(used, fromIndex, toIndex));
  }

  /**
   * Whether other data separates the entries, so that reading them takes many small disk reads.
   * Call {@link #bytes} first.
   */
  boolean isScattered() {
    double entriesPerRead = (double) measuredEntries / (measuredGaps + 1);
    return entriesPerRead < SCATTERED_ENTRIES_PER_READ
        && entriesPerRead * bytes / entries() < SCATTERED_BYTES_PER_READ;
  }

  private long estimate(UsedFiles used, WalDirectory directory) throws RocksDBException {
    if (entries() <= PARTS * SAMPLE_ENTRIES) {
      return sum(used, fromIndex, toIndex);
    }
    if (isOneLargeMove(used, directory)) {
      return extent(used, fromIndex, toIndex);
    }
    long estimate = 0;
    for (int part = 0; part < PARTS; part++) {
      long from = fromIndex + entries() * part / PARTS;
      long to = fromIndex + entries() * (part + 1) / PARTS;
      long extrapolated = sum(used, from, from + SAMPLE_ENTRIES) * (to - from) / SAMPLE_ENTRIES;
      estimate += Math.min(extrapolated, extent(used, from, to));
    }
    return estimate;
  }

  /** A large {@link EntryMove} is the first record of its file, and leaves no gaps. */
  private boolean isOneLargeMove(UsedFiles used, WalDirectory directory) throws RocksDBException {
    long sampleEnd = fromIndex + SAMPLE_ENTRIES;
    EntryLocation last = location(used, toIndex - 1);
    return last != null
        && sum(used, fromIndex, sampleEnd) == extent(used, fromIndex, sampleEnd)
        && last.position() < directory.firstRecordEnd(file);
  }

  /**
   * Returns the bytes from the start of entry {@code from} to the end of the entry before {@code
   * to}, including any other data between them; 0 if either entry has just been removed.
   */
  private long extent(UsedFiles used, long from, long to) throws RocksDBException {
    EntryLocation first = location(used, from);
    EntryLocation last = location(used, to - 1);
    return first == null || last == null
        ? 0
        : OVERHEAD_BYTES + last.position() + last.length() - first.position();
  }

  private @Nullable EntryLocation location(UsedFiles used, long index) throws RocksDBException {
    List<EntryLocation> found = used.locations(index, index + 1, Long.MAX_VALUE);
    return found.isEmpty() || found.get(0).file() != file ? null : found.get(0);
  }

  /** Returns the exact size of a range of entries, and counts the gaps between them. */
  private long sum(UsedFiles used, long from, long to) throws RocksDBException {
    long sum = 0;
    EntryLocation previous = null;
    for (long page = from; page < to; page += PAGE_ENTRIES) {
      long pageEnd = Math.min(to, page + PAGE_ENTRIES);
      for (EntryLocation location : used.locations(page, pageEnd, Long.MAX_VALUE)) {
        sum += OVERHEAD_BYTES + location.length();
        measuredEntries++;
        if (previous != null && isGap(previous, location)) {
          measuredGaps++;
        }
        previous = location;
      }
    }
    return sum;
  }

  private static boolean isGap(EntryLocation previous, EntryLocation next) {
    return next.position() - (previous.position() + previous.length()) > EntryReader.GAP_BYTES;
  }
}
