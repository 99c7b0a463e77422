package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.index.Layout;
import io.raftlog.rocksdb.internal.wal.EntryLocation;
import io.raftlog.rocksdb.internal.wal.WalDirectory;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Finds the write-ahead log files that hold a log's entries. In this module, a run is an index
 * range of a log in which the file number never decreases. Appends never start a new run; only an
 * {@link EntryMove} does, because it copies old entries to the newest file. Within a run, a binary
 * search finds the next file without reading every location. Used by one thread, while the database
 * cannot be closed and no entry is moved.
 *
 * <p>Locations before the log's first index are ignored. They were trimmed, but reappear if RocksDB
 * deletes the table with the tombstone while an older table still contains them.
 */
final class UsedFiles implements AutoCloseable {
  /** A query on the files of one log. */
  interface Query<T> {
    T from(UsedFiles used) throws RocksDBException;
  }

  private final Database database;
  private final int logNumber;
  private final long firstIndex;
  private final RocksIterator locations;

  UsedFiles(Database database, int logNumber) throws RocksDBException {
    this.database = database;
    this.logNumber = logNumber;
    this.firstIndex = RecoveredLog.firstIndex(database, logNumber);
    this.locations = database.iterator(database.entries());
  }

  /** Runs a query within {@link Database#read}. */
  static <T> T read(Database database, int logNumber, Query<T> query) {
    return database.read(
        "the files of log number " + logNumber,
        db -> {
          try (UsedFiles used = new UsedFiles(db, logNumber)) {
            return query.from(used);
          }
        });
  }

  /** Returns the start index of each run except the first. The caller may change the set. */
  NavigableSet<Long> laterRunStarts() throws RocksDBException {
    byte[] value = database.metadata(Layout.metadataKey(logNumber, Layout.KIND_RUN_STARTS));
    NavigableSet<Long> starts = Layout.indexes(value == null ? new byte[0] : value);
    starts.headSet(firstIndex, true).clear();
    return starts;
  }

  /** The log's entries in the files from {@code fromFile} to {@code toFile}, exclusive. */
  List<Span> spans(long fromFile, long toFile) throws RocksDBException {
    List<Span> spans = new ArrayList<>();
    NavigableSet<Long> runEnds = laterRunStarts();
    runEnds.add(Long.MAX_VALUE);
    long runStart = firstIndex;
    for (long runEnd : runEnds) {
      locations.seekForPrev(Layout.key(logNumber, runEnd - 1));
      if (isOfLog() && index() >= runStart && location().file() >= fromFile) {
        long end = index() + 1;
        seek(fromFile, runStart, end);
        while (isOfLog() && index() < end && location().file() < toFile) {
          long file = location().file();
          long from = index();
          spans.add(new Span(logNumber, file, from, seek(file + 1, from + 1, end)));
        }
      }
      runStart = runEnd;
    }
    return spans;
  }

  /**
   * The locations of consecutive entries; none if there is no entry {@code fromIndex}.
   *
   * @param toIndex exclusive
   * @param maxBytes the maximum total size of the entries; the first entry is returned regardless
   */
  List<EntryLocation> locations(long fromIndex, long toIndex, long maxBytes)
      throws RocksDBException {
    List<EntryLocation> found = new ArrayList<>();
    long bytes = 0;
    locations.seek(Layout.key(logNumber, Math.max(fromIndex, firstIndex)));
    for (long index = fromIndex; index < toIndex && isOfLog() && index() == index; index++) {
      EntryLocation location = location();
      bytes += location.length();
      if (bytes > maxBytes && !found.isEmpty()) {
        break;
      }
      found.add(location);
      locations.next();
    }
    return found;
  }

  /**
   * Checks that each file with an entry of the log exists, and is long enough for its entries.
   *
   * @throws StorageException when a file is missing or too short, or cannot be checked
   */
  void check(WalDirectory directory) throws RocksDBException {
    for (Span span : spans(0, Long.MAX_VALUE)) {
      locations.seekForPrev(Layout.key(logNumber, span.toIndex - 1));
      if (isOfLog()) {
        check(directory, location());
      }
    }
  }

  private static void check(WalDirectory directory, EntryLocation last) {
    Path file = directory.file(last.file());
    try {
      if (Files.size(file) < last.position() + last.length()) {
        throw StorageException.corrupted(file + " was truncated, so entries are lost", null);
      }
    } catch (NoSuchFileException e) {
      throw StorageException.corrupted(file + " is missing, so entries are lost", e);
    } catch (IOException e) {
      throw new StorageException("cannot read the attributes of %s: %s".formatted(file, e), e);
    }
  }

  /**
   * Moves the iterator to the first entry from {@code fromIndex} on that is stored in {@code file}
   * or a later file, or to {@code toIndex} if there is none. The index range must lie within one
   * run.
   *
   * @return the index after the last entry that is stored before {@code file}, or {@code fromIndex}
   *     if the range has no such entry
   */
  private long seek(long file, long fromIndex, long toIndex) throws RocksDBException {
    long low = fromIndex;
    long high = toIndex;
    while (low < high) {
      long middle = low + (high - low) / 2;
      locations.seek(Layout.key(logNumber, middle));
      if (isOfLog() && index() < toIndex && location().file() < file) {
        low = index() + 1;
      } else {
        high = middle;
      }
    }
    locations.seek(Layout.key(logNumber, low));
    return low;
  }

  private boolean isOfLog() throws RocksDBException {
    locations.status();
    return locations.isValid() && Layout.logNumberOf(locations.key()) == logNumber;
  }

  private long index() {
    return Layout.numberOf(locations.key());
  }

  private EntryLocation location() {
    return EntryLocation.decode(locations.value());
  }

  @Override
  public void close() {
    locations.close();
  }
}
