package io.raftlog.internal.backup.restore;

import io.raftlog.LogRecord;
import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.Point;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.replica.log.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a period's records from the chains of one log, oldest chain first. It needs no restore
 * point of that period. Owned by one thread.
 */
public final class FolderRecords {
  private final long since;
  private final long until;
  private final Predicate<LogRecord> action;
  private final List<String> missing = new ArrayList<>();

  /** The last entry of the previous chain. */
  private @Nullable EntryHeader last;

  private String lastFormation = "";

  private FolderRecords(long since, long until, Predicate<LogRecord> action) {
    this.since = since;
    this.until = until;
    this.action = action;
  }

  /**
   * See {@link io.raftlog.LogBackup#read}.
   *
   * @param action returns false to end the read
   */
  public static void read(
      Path root,
      String log,
      @Nullable Instant since,
      @Nullable Instant until,
      Predicate<LogRecord> action)
      throws IOException {
    BackupFolder folder = new BackupFolder(root);
    Point newest = FolderPoints.newest(folder);
    List<Chain> chains =
        folder.chains().stream()
            .filter(chain -> chain.logId().equals(log))
            .sorted(Comparator.comparingLong(Chain::sequence))
            .toList();
    if (chains.isEmpty()) {
      throw new IOException("%s has no log %s; check the name".formatted(root, log));
    }
    FolderRecords records =
        new FolderRecords(
            since == null ? Long.MIN_VALUE : since.toEpochMilli(),
            until == null ? Long.MAX_VALUE : until.toEpochMilli(),
            action);
    boolean wantsMore = true;
    for (int i = 0; i < chains.size() && wantsMore; i++) {
      Chain chain = chains.get(i);
      // A later part may be incomplete, because its run has not ended.
      long lastIndex =
          newest
              .log(log)
              .filter(current -> current.chain().equals(chain.name()))
              .map(Point.Log::cutIndex)
              .orElse(chain.sequence() > newest.file().sequence() ? 0 : Long.MAX_VALUE);
      if (i > 0 && (since != null || until != null)) {
        records.checkLostCluster(folder, chain.sequence());
      }
      wantsMore = records.read(chain, lastIndex);
    }
    if (wantsMore && until != null && records.until > newest.completeMillis()) {
      records.missing.add("from %s on".formatted(Instant.ofEpochMilli(newest.completeMillis())));
    }
    if (!records.missing.isEmpty()) {
      throw new IOException(
          "records may be missing: %s lacks the records of log %s %s; choose another period"
              .formatted(root, log, String.join(", and ", records.missing)));
    }
  }

  /** Returns false if the action has ended the read. */
  private boolean read(Chain chain, long maxIndex) throws IOException {
    List<Chain.File> parts =
        chain.parts().stream().filter(part -> part.first() <= maxIndex).toList();
    if (parts.isEmpty()) {
      return true;
    }
    long lastIndex = Math.min(maxIndex, parts.stream().mapToLong(Chain.File::last).max().orElse(0));
    try (Chain.Reader entries = chain.reader()) {
      EntryHeader first = entries.read(parts.get(0).first()).header();
      checkGapBefore(first);
      // A restored log begins with entries that an earlier chain has already supplied.
      boolean isSame = chain.formation().equals(lastFormation);
      long from = last != null && isSame ? last.index() + 1 : 0;
      long fromMillis =
          last != null && !isSame && first.index() > 1
              ? Math.max(since, last.timestamp() + 1)
              : since;
      long nowMillis = System.currentTimeMillis();
      for (long index = Math.max(from, seek(parts, entries, fromMillis));
          index <= lastIndex;
          index++) {
        LogEntry entry = entries.read(index);
        long millis = entry.header().timestamp();
        if (millis >= fromMillis && millis < until && !passOn(entry)) {
          return false;
        }
        // A timestamp in the future comes from a wrong clock, so earlier timestamps may follow.
        if (millis - RestoreTime.SKEW_MILLIS >= until && millis <= nowMillis) {
          break;
        }
      }
      last = maxIndex == Long.MAX_VALUE ? entries.read(lastIndex).header() : null;
      lastFormation = chain.formation();
    }
    return true;
  }

  /** If a point is a restored cluster's first, the lost cluster's last records were not copied. */
  private void checkLostCluster(BackupFolder folder, long sequence) throws IOException {
    List<Point> points = new ArrayList<>();
    FolderPoints.forEach(
        folder, sequence - 1, point -> points.add(point) && point.file().sequence() < sequence);
    if (points.size() < 2 || points.get(points.size() - 1).firstSequence() != sequence) {
      return;
    }
    long from = points.get(points.size() - 2).completeMillis();
    long to = points.get(points.size() - 1).startMillis();
    if (since < to && until > from) {
      missing.add(
          "from %s to %s, when the cluster was replaced"
              .formatted(Instant.ofEpochMilli(from), Instant.ofEpochMilli(to)));
    }
  }

  private void checkGapBefore(EntryHeader first) {
    if (first.firstOffset() > (last == null ? 0 : last.endOffset())
        && first.timestamp() >= since
        && (last == null ? since > Long.MIN_VALUE : last.timestamp() < until)) {
      missing.add(
          "%sbefore offset %s at %s"
              .formatted(
                  last == null ? "" : "from offset %s to ".formatted(last.endOffset()),
                  first.firstOffset(),
                  Instant.ofEpochMilli(first.timestamp())));
    }
  }

  /** Returns the first index of the last part that begins well before a time. */
  private static long seek(List<Chain.File> parts, Chain.Reader entries, long millis)
      throws IOException {
    int low = 0;
    int high = millis == Long.MIN_VALUE ? 0 : parts.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) / 2;
      long first = entries.read(parts.get(middle).first()).header().timestamp();
      if (first + RestoreTime.SKEW_MILLIS < millis) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return parts.get(low).first();
  }

  private boolean passOn(LogEntry stored) {
    LogEntry entry = stored.decompressed();
    for (long at = entry.header().firstOffset(); at < entry.header().endOffset(); at++) {
      if (!entry.isInternal(at) && !action.test(entry.record(at))) {
        return false;
      }
    }
    return true;
  }
}
