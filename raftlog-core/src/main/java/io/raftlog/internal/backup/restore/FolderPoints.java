package io.raftlog.internal.backup.restore;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.FolderFiles;
import io.raftlog.internal.backup.folder.Point;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/**
 * Searches the restore points of a backup folder. A folder has about 100,000 points by default, so
 * each search reads only a few of them. All searches skip corrupted points.
 */
final class FolderPoints {
  /** The first and the last remaining point that refer to a chain. */
  record Range(Point first, Point last) {}

  /** Reads the point that represents an item in a search, or returns null if none is intact. */
  private interface Probe<T> {
    @Nullable Point read(T item) throws IOException;
  }

  private FolderPoints() {}

  static Point newest(BackupFolder folder) throws IOException {
    return folder
        .newest()
        .orElseThrow(
            () ->
                new IOException(
                    "%s has no restore point; check the path, and that the folder is mounted"
                        .formatted(folder.root())));
  }

  /** Returns null if the point is corrupted or incomplete, or has just been pruned. */
  static @Nullable Point tryRead(Point.File file) throws IOException {
    try {
      return Point.read(file);
    } catch (FolderFiles.CorruptException | NoSuchFileException e) {
      return null;
    }
  }

  /** Lists the points after the newest intact point, which are corrupted or incomplete. */
  static List<Point.File> unreadableAfter(BackupFolder folder, Point newest) throws IOException {
    List<Point.File> unreadable = new ArrayList<>();
    for (BackupFolder.Hour hour : hoursFrom(folder, newest.file().sequence() + 1)) {
      for (Point.File file : hour.points()) {
        if (file.sequence() > newest.file().sequence() && tryRead(file) == null) {
          unreadable.add(file);
        }
      }
    }
    return unreadable;
  }

  /** Says what a restore of the newest intact point lacks because of a later point. */
  static String describeLoss(Point.File unreadable, Point newest) {
    return "restore point %s is corrupted, or its run was killed, so the records since %s cannot be restored"
        .formatted(unreadable.name(), Instant.ofEpochMilli(newest.completeMillis()));
  }

  static Point named(BackupFolder folder, String name) throws IOException {
    Matcher parts = Point.NAME.matcher(name);
    long sequence = parts.matches() ? Long.parseLong(parts.group(1)) : -1;
    for (BackupFolder.Hour hour : hoursFrom(folder, sequence)) {
      if (hour.sequence() > sequence) {
        break;
      }
      for (Point.File file : hour.points()) {
        if (file.name().equals(name)) {
          return Point.read(file);
        }
      }
    }
    throw unavailable(folder, null, name);
  }

  /** Lists the directories that can have points from a sequence number on. */
  private static List<BackupFolder.Hour> hoursFrom(BackupFolder folder, long sequence)
      throws IOException {
    List<BackupFolder.Hour> hours = folder.hours();
    int from = 0;
    while (from + 1 < hours.size() && hours.get(from + 1).sequence() < sequence) {
      from++;
    }
    return hours.subList(from, hours.size());
  }

  /** Passes on the points from a sequence number on, until {@code action} returns false. */
  static void forEach(BackupFolder folder, long sequence, Predicate<Point> action)
      throws IOException {
    for (BackupFolder.Hour hour : hoursFrom(folder, sequence)) {
      for (Point.File file : hour.points()) {
        Point point = file.sequence() < sequence ? null : tryRead(file);
        if (point != null && !action.test(point)) {
          return;
        }
      }
    }
  }

  /** Returns the first point from a sequence number on, or null. */
  static @Nullable Point first(BackupFolder folder, long sequence) throws IOException {
    List<Point> found = new ArrayList<>();
    forEach(folder, sequence, point -> !found.add(point));
    return found.isEmpty() ? null : found.get(0);
  }

  /**
   * Returns the last point that meets a condition, or null. This is a binary search, so the
   * condition must hold for all points up to that point, and for no later point.
   */
  static @Nullable Point last(BackupFolder folder, Predicate<Point> condition) throws IOException {
    BackupFolder.Hour hour = search(folder.hours(), FolderPoints::firstIn, condition);
    Point.File file = hour == null ? null : search(hour.points(), FolderPoints::tryRead, condition);
    return file == null ? null : tryRead(file);
  }

  private static @Nullable Point firstIn(BackupFolder.Hour hour) throws IOException {
    for (Point.File file : hour.points()) {
      Point point = tryRead(file);
      if (point != null) {
        return point;
      }
    }
    return null;
  }

  private static <T> @Nullable T search(List<T> items, Probe<T> probe, Predicate<Point> condition)
      throws IOException {
    T found = null;
    for (int low = 0, high = items.size() - 1; low <= high; ) {
      int middle = (low + high) / 2;
      int at = middle;
      Point point = probe.read(items.get(at));
      while (point == null && at < high) {
        point = probe.read(items.get(++at));
      }
      if (point != null && condition.test(point)) {
        found = items.get(at);
        low = at + 1;
      } else {
        high = middle - 1;
      }
    }
    return found;
  }

  /** Returns null if the chain's points were pruned, or its first run was killed. */
  static @Nullable Range rangeOf(BackupFolder folder, Chain chain, Point newest)
      throws IOException {
    Point first = nextOf(folder, chain, chain.sequence());
    if (first == null || newest.log(chain).isPresent()) {
      return first == null ? null : new Range(first, newest);
    }
    Point last = first;
    // One search may stop early, at the point of a concurrent run that began another chain.
    for (Point next = first; next != null; next = nextOf(folder, chain, sequence(last) + 1)) {
      long from = sequence(next);
      Point found = last(folder, point -> sequence(point) <= from || point.log(chain).isPresent());
      last = found != null && found.log(chain).isPresent() ? found : next;
    }
    return new Range(first, last);
  }

  /** Returns the first point from a sequence number on, or a concurrent one, if it has a chain. */
  private static @Nullable Point nextOf(BackupFolder folder, Chain chain, long sequence)
      throws IOException {
    List<Point> read = new ArrayList<>();
    forEach(
        folder,
        sequence,
        point ->
            (read.isEmpty() || sequence(point) == sequence(read.get(0)))
                && read.add(point)
                && point.log(chain).isEmpty());
    return read.stream().filter(point -> point.log(chain).isPresent()).findAny().orElse(null);
  }

  private static long sequence(Point point) {
    return point.file().sequence();
  }

  /** Describes why a log, or with null the cluster, cannot be restored to a time or a point. */
  static IOException unavailable(BackupFolder folder, @Nullable String log, @Nullable Object at)
      throws IOException {
    Point newest = newest(folder);
    List<String> periods = new ArrayList<>();
    if (log == null) {
      // A folder has only a few clusters, and the time between two clusters cannot be restored.
      for (Point last = newest; last != null; ) {
        long start = last.firstSequence();
        Point first = first(folder, start);
        periods.add(0, describe(first == null ? last : first, last));
        last = last(folder, point -> sequence(point) < start);
      }
    } else {
      for (Chain chain : chainsOf(folder, log)) {
        Range range = rangeOf(folder, chain, newest);
        if (range != null) {
          periods.add(describe(range.first(), range.last()));
        }
      }
    }
    return new IOException(
        periods.isEmpty()
            ? "%s has no restore point of log %s; check the name".formatted(folder.root(), log)
            : "%s cannot be restored to %s; %s has %s"
                .formatted(
                    log == null ? "the cluster" : "log " + log,
                    at,
                    folder.root(),
                    String.join("; ", periods)));
  }

  private static String describe(Point first, Point last) {
    long from = first.file().millis();
    long to = last.completeMillis() - 1;
    return to < from
        ? "point " + last.file().name()
        : "%s to %s, and point %s"
            .formatted(Instant.ofEpochMilli(from), Instant.ofEpochMilli(to), last.file().name());
  }

  /** Lists the chains of a log, oldest first. */
  static List<Chain> chainsOf(BackupFolder folder, String log) throws IOException {
    return folder.chains().stream()
        .filter(chain -> chain.logId().equals(log))
        .sorted(Comparator.comparingLong(Chain::sequence))
        .toList();
  }
}
