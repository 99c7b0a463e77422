package io.raftlog.internal.replica.log;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Limits storage reads by uncompressed size, although the storage counts compressed bytes. It
 * assumes the compression ratio of the last read, so that few entries are read and then discarded.
 * Any thread.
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
   * Decompresses entries on another thread, from the last one backwards, until it meets the reader,
   * which starts at the first. Decompression takes as long as all the rest of a read.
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
      // The reader decompresses all of them.
    }
  }
}
