package io.raftlog.internal.backup.restore;

import static io.raftlog.internal.backup.restore.RestoreTime.SKEW_MILLIS;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Point;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the point from which a restore to a time starts: the point with the latest time that is
 * not after it. The point that was written last would be wrong, because a member with a slow clock
 * gives an early time to a point with later records.
 */
final class PointAtTime {
  /** How long after the start of its hour a point can be confirmed: a day, and a margin. */
  private static final long CONFIRMED_MILLIS = TimeUnit.HOURS.toMillis(26);

  /**
   * A step from one point to the next in which the writers' clocks passed the time.
   *
   * @param before null if the folder's first point is already after the time
   * @param after null if no later point exists
   * @param clock counts the earlier steps back of over ten minutes
   */
  private record Passage(
      Point.@Nullable File before,
      Point.@Nullable File after,
      long fromMillis,
      long toMillis,
      int clock) {
    /** Whether a wrong clock has only jumped over the time, as the other passage shows. */
    boolean jumpsOver(Passage other) {
      return toMillis >= other.toMillis && toMillis - SKEW_MILLIS > fromMillis;
    }

    String pointName() {
      return Objects.requireNonNull(before != null ? before : after).name();
    }
  }

  private PointAtTime() {}

  /** Throws if the folder begins after the time, or if two clocks have passed the time. */
  static Point find(BackupFolder folder, Instant time) throws IOException {
    long millis = time.toEpochMilli();
    List<Point.File> files = listAround(folder, millis);
    while (!files.isEmpty()) {
      Passage passage = choose(passages(files, millis), time);
      Point next = passage.after() == null ? null : FolderPoints.tryRead(passage.after());
      if (next != null && beginsClusterAt(next, millis)) {
        return next;
      }
      if (passage.before() == null) {
        break;
      }
      Point point = FolderPoints.tryRead(passage.before());
      if (point != null) {
        return withoutLaterEntries(folder, point, millis);
      }
      files.remove(passage.before());
    }
    throw FolderPoints.unavailable(folder, null, time);
  }

  /** Lists, in written order, the points near the time and on both sides of each jump over it. */
  private static List<Point.File> listAround(BackupFolder folder, long millis) throws IOException {
    List<BackupFolder.Hour> hours = folder.hours();
    List<Point.File> files = new ArrayList<>();
    boolean needsNext = true;
    for (int i = 0, listed = -1; i < hours.size(); i++) {
      long start = hours.get(i).startMillis();
      boolean isEarlier = start <= millis;
      boolean isLastOnItsSide =
          i + 1 == hours.size() || isEarlier != (hours.get(i + 1).startMillis() <= millis);
      if (needsNext || isLastOnItsSide || (isEarlier && start + CONFIRMED_MILLIS > millis)) {
        List<Point.File> points = new ArrayList<>(hours.get(i).points());
        needsNext = isLastOnItsSide || (needsNext && points.isEmpty());
        // A killed run may have left an hour without a point, or with only an incomplete point.
        for (int back = i - 1; back > listed && points.size() < 2; back--) {
          points.addAll(0, hours.get(back).points());
        }
        files.addAll(points);
        listed = i;
      }
    }
    files.sort(Comparator.comparingLong(Point.File::sequence));
    return files;
  }

  private static List<Passage> passages(List<Point.File> files, long millis) {
    List<Passage> passages = new ArrayList<>();
    if (files.get(0).millis() > millis) {
      passages.add(new Passage(null, files.get(0), Long.MIN_VALUE, files.get(0).millis(), 0));
    }
    int clock = 0;
    for (int i = 0; i < files.size(); i++) {
      Point.File file = files.get(i);
      Point.File next = i + 1 < files.size() ? files.get(i + 1) : null;
      long last = Math.max(file.millis(), file.confirmedMillis());
      long to = next == null ? Long.MAX_VALUE : next.millis();
      if (file.millis() <= millis && last > millis) {
        passages.add(new Passage(file, next, millis, millis, clock));
      } else if (file.millis() <= millis && to > millis) {
        passages.add(new Passage(file, next, last, to, clock));
      }
      clock += last - SKEW_MILLIS > to ? 1 : 0;
    }
    return passages;
  }

  private static Passage choose(List<Passage> passages, Instant time) throws IOException {
    Passage latest =
        passages.stream().reduce((a, b) -> a.fromMillis() > b.fromMillis() ? a : b).orElseThrow();
    for (Passage other : passages) {
      if (other.clock() != latest.clock() && !other.jumpsOver(latest)) {
        boolean isFirst = other.clock() < latest.clock();
        throw new IOException(
            "the time %s is ambiguous, because a member's clock was wrong: the clocks passed it at restore point %s, and again at restore point %s; restore one of these points by its name"
                .formatted(
                    time,
                    (isFirst ? other : latest).pointName(),
                    (isFirst ? latest : other).pointName()));
      }
    }
    return latest;
  }

  /** Whether a cluster's first point, whose run began at the time, has nothing later. */
  private static boolean beginsClusterAt(Point point, long millis) {
    return point.firstSequence() == point.file().sequence()
        && point.startMillis() - 1 <= millis
        && point.file().millis() > millis
        && point.logs().stream().allMatch(log -> log.cutMillis() <= millis);
  }

  /** A point has later entries if its writer's clock was behind a leader's clock. */
  private static Point withoutLaterEntries(BackupFolder folder, Point from, long millis)
      throws IOException {
    Point point = from;
    while (point.logs().stream()
        .anyMatch(log -> log.cutMillis() > millis && log.cutMillis() <= millis + SKEW_MILLIS)) {
      long sequence = point.file().sequence();
      Point earlier = FolderPoints.last(folder, each -> each.file().sequence() < sequence);
      if (earlier == null || earlier.firstSequence() != point.firstSequence()) {
        break;
      }
      point = earlier;
    }
    return point;
  }
}
