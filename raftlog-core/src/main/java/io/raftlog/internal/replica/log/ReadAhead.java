package io.raftlog.internal.replica.log;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Converts a read limit in uncompressed bytes into the stored, possibly compressed, bytes that the
 * storage counts. It assumes the compression ratio of the last read, so that few entries are read
 * only to be discarded. Any thread may call this class.
 */
public final class ReadAhead {
  /** The ratio of stored to uncompressed bytes in the last read. */
  private volatile double storedShare = 1;

  /** How many stored bytes to request for a limit in uncompressed bytes. */
  public int storedBytes(int maxUncompressedBytes) {
    return (int) (maxUncompressedBytes * storedShare);
  }

  /** Returns the leading entries that fit into the limit, but at least one. */
  public List<LogEntry> fitting(List<LogEntry> read, int maxUncompressedBytes) {
    long stored = 0;
    long decompressed = 0;
    int count = 0;
    for (LogEntry entry : read) {
      if (count > 0 && decompressed + entry.uncompressedLength() > maxUncompressedBytes) {
        break;
      }
      stored += entry.length();
      decompressed += entry.uncompressedLength();
      count++;
    }
    if (count > 0) {
      storedShare = (double) stored / decompressed;
    }
    return count == read.size() ? read : List.copyOf(read.subList(0, count));
  }

  /**
   * Speeds up a read by decompressing its entries on a second thread. That thread works backwards
   * from the last entry, the reader works forwards from the first, and the second thread stops
   * where they meet. This pays off because decompression takes as long as all the rest of a read.
   */
  public static void decompressFromTheEnd(List<LogEntry> entries, Executor readers) {
    if (entries.stream().skip(1).noneMatch(LogEntry::isCompressed)) {
      return;
    }
    try {
      readers.execute(
          () -> {
            for (int i = entries.size() - 1; i > 0 && !entries.get(i).isDecompressed(); i--) {
              var unused = entries.get(i).tryPrepareRecords();
            }
          });
    } catch (RejectedExecutionException e) {
      // No second thread is available, so the reader decompresses all entries itself.
    }
  }
}
