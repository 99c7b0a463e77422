package io.raftlog.internal.backup.restore;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.FolderFiles;
import io.raftlog.internal.backup.folder.Point;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Searches the restore points of a backup folder. */
public final class FolderPoints {
  /**
   * The times to which a log can be restored, both inclusive.
   *
   * @param lastPoint the name of the period's last point, which may have slightly later records
   */
  public record Period(String log, long fromMillis, long toMillis, String lastPoint) {
    /** Adds a point to the periods, which are keyed by chain. Points must come oldest first. */
    static void add(Point point, Map<String, Period> periods) {
      for (Point.Log log : point.logs()) {
        Period before = periods.get(log.chain());
        long from = before == null ? point.file().millis() : before.fromMillis();
        periods.put(
            log.chain(),
            new Period(log.name(), from, point.completeMillis() - 1, point.file().name()));
      }
    }

    /** Whether the log can be restored only by the name of the period's single point. */
    public boolean isEmpty() {
      return toMillis < fromMillis;
    }

    @Override
    public String toString() {
      return isEmpty()
          ? "point " + lastPoint
          : "%s to %s, and point %s"
              .formatted(
                  Instant.ofEpochMilli(fromMillis), Instant.ofEpochMilli(toMillis), lastPoint);
    }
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

  /** Lists the points after the newest intact point, which are corrupted or incomplete. */
  static List<Point.File> unreadableAfter(BackupFolder folder, Point newest) throws IOException {
    List<Point.File> unreadable = new ArrayList<>();
    List<BackupFolder.Hour> hours = folder.hours();
    for (int i = hours.size() - 1; i >= 0; i--) {
      for (Point.File file : hours.get(i).points()) {
        if (file.sequence() > newest.file().sequence() && !isIntact(file)) {
          unreadable.add(file);
        }
      }
      if (hours.get(i).sequence() <= newest.file().sequence()) {
        break;
      }
    }
    return unreadable;
  }

  private static boolean isIntact(Point.File file) throws IOException {
    try {
      FolderFiles.verify(file.path());
      return true;
    } catch (FolderFiles.CorruptException | NoSuchFileException e) {
      return false;
    }
  }

  /** Says what a restore of the newest intact point lacks because of a later point. */
  static String describeLoss(Point.File unreadable, Point newest) {
    return "restore point %s is corrupted, or its run was killed, so the records since %s cannot be restored"
        .formatted(unreadable.name(), Instant.ofEpochMilli(newest.completeMillis()));
  }

  static Point named(BackupFolder folder, String name) throws IOException {
    for (BackupFolder.Hour hour : folder.hours()) {
      for (Point.File file : hour.points()) {
        if (file.name().equals(name)) {
          return Point.read(file);
        }
      }
    }
    throw unavailable(folder, null, name);
  }

  /** Passes on the intact points from a sequence number on, until {@code action} returns false. */
  static void forEach(BackupFolder folder, long sequence, Predicate<Point> action)
      throws IOException {
    List<BackupFolder.Hour> hours = folder.hours();
    for (int i = 0; i < hours.size(); i++) {
      if (i + 1 < hours.size() && hours.get(i + 1).sequence() < sequence) {
        continue;
      }
      for (Point.File file : hours.get(i).points()) {
        try {
          if (file.sequence() >= sequence && !action.test(Point.read(file))) {
            return;
          }
        } catch (FolderFiles.CorruptException | NoSuchFileException e) {
          // A later point has the same entries, unless this point's run was killed.
        }
      }
    }
  }

  /** Describes why a log, or with null the cluster, cannot be restored to a time or a point. */
  static IOException unavailable(BackupFolder folder, @Nullable String log, @Nullable Object at)
      throws IOException {
    Point newest = newest(folder);
    Map<String, Period> periods = new LinkedHashMap<>();
    forEach(
        folder,
        0,
        point -> {
          Period.add(point, periods);
          return true;
        });
    Collection<Period> all = periods.values();
    List<Period> offered =
        log != null
            ? all.stream().filter(period -> period.log().equals(log)).toList()
            : List.of(
                new Period(
                    "",
                    all.stream().mapToLong(Period::fromMillis).min().orElse(Long.MAX_VALUE),
                    newest.completeMillis() - 1,
                    newest.file().name()));
    return new IOException(
        offered.isEmpty()
            ? "%s has no log %s; check the name".formatted(folder.root(), log)
            : "%s cannot be restored to %s; %s has %s"
                .formatted(
                    log == null ? "the cluster" : "log " + log,
                    at,
                    folder.root(),
                    String.join("; ", offered.stream().map(Period::toString).toList())));
  }
}
