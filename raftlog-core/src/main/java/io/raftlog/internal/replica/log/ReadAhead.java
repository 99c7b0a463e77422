package io.raftlog.internal.replica.log;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Keeps reads from a storage within a limit of inflated bytes, although the storage counts stored
 * ones. It expects entries to be compressed as well as the last ones were, so that few are read in
 * vain. Any thread.
 */
public final class ReadAhead {
  /** Stored bytes for each inflated one, in the last read. */
  private volatile double storedShare = 1;

  /** How many bytes to ask of the storage. */
  public int storedBytes(int maxInflatedBytes) {
    return (int) (maxInflatedBytes * storedShare);
  }

  /** The first of the entries that were read, as many as fit, and at least one. */
  public List<LogEntry> fitting(List<LogEntry> read, int maxInflatedBytes) {
    long stored = 0;
    long inflated = 0;
    int count = 0;
    for (LogEntry entry : read) {
      if (count > 0 && inflated + entry.inflatedLength() > maxInflatedBytes) {
        break;
      }
      stored += entry.length();
      inflated += entry.inflatedLength();
      count++;
    }
    if (count > 0) {
      storedShare = (double) stored / inflated;
    }
    return count == read.size() ? read : List.copyOf(read.subList(0, count));
  }

  /**
   * Has another thread inflate entries from the last one backwards, until it meets the reader,
   * which begins at the first. Inflating takes as long as all the rest of a read.
   */
  public static void inflateFromTheEnd(List<LogEntry> entries, Executor readers) {
    if (entries.stream().skip(1).noneMatch(LogEntry::isCompressed)) {
      return;
    }
    try {
      readers.execute(
          () -> {
            for (int i = entries.size() - 1; i > 0 && !entries.get(i).isInflated(); i--) {
              var unused = entries.get(i).tryPrepareRecords();
            }
          });
    } catch (RejectedExecutionException e) {
      // The reader inflates all of them.
    }
  }
}
