package io.raftlog.rocksdb;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses entries of a quiet log to gather. Between the entries of a busy log, each entry of a
 * quiet log needs its own disk read. Gathering moves such entries next to each other, although that
 * frees no space. An instance makes one choice, on the reclaimer thread.
 *
 * <p>A log's entries in a finished file are gathered if all of these conditions hold:
 *
 * <ul>
 *   <li>They are {@linkplain Span#isScattered scattered}. Gathered entries are not, so no entry is
 *       gathered twice.
 *   <li>Another log has more than four times as many bytes in the file. Equal logs are left alone.
 *   <li>The file stays at least 82% live without them. That limits gathering to less than a quarter
 *       of the appended bytes, even across restarts, and keeps the file from becoming sparse.
 *   <li>With the adjacent entries that qualify in other files, they number at least 256.
 * </ul>
 */
final class ScatteredEntries {
  private static final int MIN_ENTRIES = 256;

  /** Limits the disk reads of one move, during which the reclaimer can do nothing else. */
  private static final int MAX_ENTRIES = 2048;

  /**
   * The approximate maximum size of one move. A move of this size needs no file of its own, which
   * would leave small files around it that must be merged.
   */
  private static final int MAX_BYTES = Task.OWN_FILE_BYTES / 2;

  private static final int BUSY_FACTOR = 4;

  /** Slightly above the fraction at which a file is sparse, because live bytes are estimated. */
  private static final double MIN_LIVE_RATIO = FileUsage.SPARSE_THRESHOLD_AFTER_REMOVAL + 0.02;

  private final ToLongFunction<Span> bytes;
  private final List<Span> candidates = new ArrayList<>();

  /**
   * Creates an instance without files.
   *
   * @param bytes measures a span
   */
  ScatteredEntries(ToLongFunction<Span> bytes) {
    this.bytes = bytes;
  }

  /**
   * Whether a file's live fraction may decide what is gathered from it. The file then deserves an
   * exact measurement, because an estimate can miss a few large entries.
   */
  boolean isNearLimit(long fileBytes, List<Span> spans) {
    return spans.stream().anyMatch(Span::isScattered)
        && spans.stream().filter(span -> !span.isScattered()).mapToLong(bytes).sum()
            < MIN_LIVE_RATIO * fileBytes;
  }

  /** Adds a finished file, given its size and all of its live entries. */
  void addFile(long fileBytes, List<Span> spans) {
    long liveBytes = 0;
    long busiestBytes = 0;
    for (Span span : spans) {
      liveBytes += bytes.applyAsLong(span);
      busiestBytes = Math.max(busiestBytes, bytes.applyAsLong(span));
    }
    for (Span span : spans) {
      long spanBytes = bytes.applyAsLong(span);
      if (span.isScattered()
          && BUSY_FACTOR * spanBytes < busiestBytes
          && liveBytes - spanBytes >= MIN_LIVE_RATIO * fileBytes) {
        candidates.add(span);
      }
    }
  }

  /** Returns the entries of the next move, or null if no log has enough entries to gather. */
  FileUsage.@Nullable Choice choose() {
    candidates.sort(
        Comparator.<Span>comparingInt(span -> span.log).thenComparingLong(span -> span.fromIndex));
    for (int from = 0, to; from < candidates.size(); from = to) {
      to = from + 1;
      while (to < candidates.size() && isAdjacent(candidates.get(to - 1), candidates.get(to))) {
        to++;
      }
      List<Span> adjacent = candidates.subList(from, to);
      long entries = adjacent.stream().mapToLong(Span::entries).sum();
      if (entries >= MIN_ENTRIES) {
        long fitting = entries * MAX_BYTES / Math.max(1, adjacent.stream().mapToLong(bytes).sum());
        Span first = adjacent.get(0);
        long count = Math.min(entries, Math.max(1, Math.min(fitting, MAX_ENTRIES)));
        return new FileUsage.Choice(first, first.fromIndex + count);
      }
    }
    return null;
  }

  private static boolean isAdjacent(Span earlier, Span later) {
    return earlier.log == later.log && earlier.toIndex == later.fromIndex;
  }
}
