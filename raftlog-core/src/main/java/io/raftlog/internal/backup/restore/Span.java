package io.raftlog.internal.backup.restore;

import static io.raftlog.internal.backup.restore.RestoreTime.SKEW_MILLIS;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.FolderFiles;
import io.raftlog.internal.backup.folder.Point;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.replica.log.LogEntry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a chain from {@code first} to {@code last}, both inclusive. It may be empty.
 *
 * @param points null if the chain's points have been pruned
 */
record Span(Chain chain, long first, long last, FolderPoints.@Nullable Range points) {
  /**
   * Returns what a chain has to offer, or null for nothing. The points decide where it ends,
   * because a later part may be incomplete, or be left by a killed run.
   */
  static @Nullable Span of(BackupFolder folder, Chain chain, Point newest) throws IOException {
    FolderPoints.Range points = FolderPoints.rangeOf(folder, chain, newest);
    if (points != null) {
      long first = points.first().log(chain).orElseThrow().firstIndex();
      if (points.first().file().sequence() > chain.sequence()) {
        List<Chain.File> parts = chain.partsOfLiveChain();
        first = parts.isEmpty() ? first : Math.min(first, parts.get(0).first());
      }
      return new Span(chain, first, points.last().log(chain).orElseThrow().cutIndex(), points);
    }
    Point next = FolderPoints.first(folder, chain.sequence());
    if (next == null || next.file().sequence() == chain.sequence()) {
      return null; // The run that began the chain was killed, or is still writing.
    }
    List<Chain.File> parts = chain.partsOfEndedChain();
    long last = parts.stream().mapToLong(Chain.File::last).max().orElse(0);
    return parts.isEmpty() ? null : new Span(chain, parts.get(0).first(), last, null);
  }

  Span upTo(long index) {
    return new Span(chain, first, Math.min(last, index), points);
  }

  boolean contains(long index) {
    return first <= index && index <= last;
  }

  /** Returns null if the span has no intact copy of the entry. */
  @Nullable EntryHeader header(long index) throws IOException {
    try (Chain.Reader entries = chain.reader()) {
      return contains(index) ? probe(entries, index) : null;
    }
  }

  /** Compares only the fields that a restore keeps: it changes some entries' kind and length. */
  boolean has(EntryHeader entry) throws IOException {
    EntryHeader own = header(entry.index());
    return own != null
        && own.term() == entry.term()
        && own.firstOffset() == entry.firstOffset()
        && own.endOffset() == entry.endOffset()
        && own.timestamp() == entry.timestamp()
        && own.logTimeNanos() == entry.logTimeNanos();
  }

  /**
   * Passes on the entries with a timestamp from {@code since} up to but excluding {@code until}.
   * Returns false if the action has ended the scan by returning false.
   */
  boolean scan(long since, long until, Predicate<LogEntry> action) throws IOException {
    long[] starts =
        chain.parts().stream()
            .mapToLong(part -> Math.max(first, part.first()))
            .filter(this::contains)
            .distinct()
            .toArray();
    try (Chain.Reader entries = chain.reader()) {
      long from = since == Long.MIN_VALUE ? first : seekStart(entries, starts, since);
      long to = until == Long.MAX_VALUE ? last : seekEnd(entries, starts, until);
      for (long index = from; index <= to; index++) {
        LogEntry entry = entries.read(index);
        long millis = entry.header().timestamp();
        if (millis >= since && millis < until && !action.test(entry)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Returns the start of the last part that is known to begin well before a time. */
  private long seekStart(Chain.Reader entries, long[] starts, long millis) throws IOException {
    EntryHeader known = contains(first) ? probe(entries, first) : null;
    for (int low = 0, high = starts.length - 1; low <= high; ) {
      int middle = (low + high) / 2;
      EntryHeader entry = probe(entries, starts[middle]);
      if (entry != null && entry.timestamp() + SKEW_MILLIS < millis && !stepsBack(known, entry)) {
        known = entry;
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return known == null ? first : known.index();
  }

  /** Returns the index before the first part that is known to begin well after a time. */
  private long seekEnd(Chain.Reader entries, long[] starts, long millis) throws IOException {
    EntryHeader known = contains(last) ? probe(entries, last) : null;
    long end = last;
    for (int low = 0, high = starts.length - 1; low <= high; ) {
      int middle = (low + high) / 2;
      EntryHeader entry = probe(entries, starts[middle]);
      if (entry != null && entry.timestamp() - SKEW_MILLIS >= millis && !stepsBack(entry, known)) {
        known = entry;
        end = entry.index() - 1;
        high = middle - 1;
      } else {
        low = middle + 1;
      }
    }
    return end;
  }

  /**
   * Whether the timestamps of two entries are closer than their monotonic log time allows. One of
   * them then comes from a wrong clock, and says nothing about the entries in between.
   */
  private static boolean stepsBack(@Nullable EntryHeader earlier, @Nullable EntryHeader later) {
    return earlier != null
        && later != null
        && later.timestamp() - earlier.timestamp() + SKEW_MILLIS
            < TimeUnit.NANOSECONDS.toMillis(later.logTimeNanos() - earlier.logTimeNanos());
  }

  private static @Nullable EntryHeader probe(Chain.Reader entries, long index) throws IOException {
    try {
      return entries.read(index).header();
    } catch (FolderFiles.CorruptException e) {
      return null; // A scan reports the file if it needs the entry.
    }
  }
}
