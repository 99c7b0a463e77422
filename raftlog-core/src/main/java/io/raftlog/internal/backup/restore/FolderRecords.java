package io.raftlog.internal.backup.restore;

import io.raftlog.LogRecord;
import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.FolderFiles;
import io.raftlog.internal.backup.folder.Point;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.replica.log.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a period's records from one {@link History} of a log, and reports what the result may lack.
 * It needs no restore point of that period. Owned by one thread.
 */
public final class FolderRecords {
  private final History history;
  private final long since;
  private final long until;
  private final List<String> missing = new ArrayList<>();

  private FolderRecords(History history, @Nullable Instant since, @Nullable Instant until) {
    this.history = history;
    this.since = since == null ? Long.MIN_VALUE : since.toEpochMilli();
    this.until = until == null ? Long.MAX_VALUE : until.toEpochMilli();
  }

  /**
   * See {@link io.raftlog.LogBackup#read}.
   *
   * @param at selects the history; see {@link History#of}
   * @param action returns false to end the read
   */
  public static void read(
      Path root,
      String log,
      @Nullable String at,
      @Nullable Instant since,
      @Nullable Instant until,
      Predicate<LogRecord> action)
      throws IOException {
    BackupFolder folder = new BackupFolder(root);
    Point newest = FolderPoints.newest(folder);
    History history = History.of(folder, newest, log, at);
    FolderRecords records = new FolderRecords(history, since, until);
    boolean wantsMore;
    try {
      wantsMore = records.read(action);
    } catch (FolderFiles.CorruptException e) {
      Point end = history.point();
      if (end == null) {
        throw e;
      }
      Point working = WorkingPoint.find(folder, end, log);
      throw working == null || working.equals(end)
          ? e
          : new IOException(e.getMessage() + "; " + WorkingPoint.describe(folder, end, working), e);
    }
    if (wantsMore && until != null) {
      records.checkEnd(newest);
    }
    List<String> problems = new ArrayList<>();
    if (!records.missing.isEmpty()) {
      problems.add(
          "records may be missing: %s lacks the records of log %s %s; choose another period"
              .formatted(root, log, String.join(", and ", records.missing)));
    }
    List<String> others = wantsMore && at == null ? records.otherHistories() : List.of();
    if (!others.isEmpty()) {
      problems.add(
          "log %s was restored or created again, and only its newest history was read. Use --at %s to accept that history, or read the other records of the period with --at %s"
              .formatted(log, History.selector(history.head()), String.join(" or --at ", others)));
    }
    if (!problems.isEmpty()) {
      throw new IOException(String.join("; ", problems));
    }
  }

  /** Returns false if the action has ended the read. */
  private boolean read(Predicate<LogRecord> action) throws IOException {
    EntryHeader previous = null;
    for (Span span : history.spans()) {
      Point.Log end =
          span.points() == null ? null : span.points().last().log(span.chain()).orElseThrow();
      EntryHeader first = span.header(span.first());
      if (first != null) {
        checkGap(previous, first.firstOffset(), first.timestamp());
      } else if (end != null && end.cutIndex() < span.first()) {
        checkGap(previous, end.endOffset(), end.cutMillis());
      }
      if (!span.scan(since, until, entry -> passOn(entry, action))) {
        return false;
      }
      if (!span.equals(history.head()) && span.contains(span.last())) {
        previous = span.header(span.last());
      }
    }
    return true;
  }

  /** Reports the records before an offset, if the folder lacks them and they may be wanted. */
  private void checkGap(@Nullable EntryHeader previous, long offset, long millis) {
    if (offset > (previous == null ? 0 : previous.endOffset())
        && millis >= since
        && (previous == null ? since > Long.MIN_VALUE : previous.timestamp() < until)) {
      missing.add(
          "%sbefore offset %s at %s"
              .formatted(
                  previous == null ? "" : "from offset %s to ".formatted(previous.endOffset()),
                  offset,
                  Instant.ofEpochMilli(millis)));
    }
  }

  /** Reports a period that ends after the point, unless the history ended there too. */
  private void checkEnd(Point newest) {
    Point point = history.point();
    FolderPoints.Range points = history.head().points();
    boolean hasEnded = point == null || (points != null && point.equals(points.last()));
    long completeMillis = (point == null || hasEnded ? newest : point).completeMillis();
    if (until > completeMillis) {
      missing.add("from %s on".formatted(Instant.ofEpochMilli(completeMillis)));
    }
  }

  /** Returns a selector for each chain that has records in the period which the history lacks. */
  private List<String> otherHistories() throws IOException {
    List<String> selectors = new ArrayList<>();
    for (Span other : history.chains()) {
      if (!other.chain().name().equals(history.head().chain().name())
          && !history.has(other.header(other.last()))
          && hasOtherRecords(other)) {
        selectors.add(History.selector(other));
      }
    }
    return selectors;
  }

  private boolean hasOtherRecords(Span other) throws IOException {
    AtomicReference<@Nullable EntryHeader> last = new AtomicReference<>();
    try {
      other.scan(
          since,
          until,
          entry -> {
            if (!passOn(entry, record -> false)) {
              last.set(entry.header());
            }
            return true;
          });
    } catch (FolderFiles.CorruptException e) {
      return true; // A read of that history names the file.
    }
    return last.get() != null && !history.has(last.get());
  }

  private static boolean passOn(LogEntry stored, Predicate<LogRecord> action) {
    LogEntry entry = stored.decompressed();
    for (long at = entry.header().firstOffset(); at < entry.header().endOffset(); at++) {
      if (!entry.isInternal(at) && !action.test(entry.record(at))) {
        return false;
      }
    }
    return true;
  }
}
