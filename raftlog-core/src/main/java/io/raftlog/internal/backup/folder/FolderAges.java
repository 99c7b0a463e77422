package io.raftlog.internal.backup.folder;

import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts the stored ages of a folder's files to the scale of its newest point. A new owner
 * continues the folder's {@link Point#ageMillis}, but earlier releases restarted it at zero. The
 * points before such a restart are moved back, so that they end where the next owner's oldest point
 * is. Ages then ascend through the whole folder. Immutable.
 */
final class FolderAges {
  /** What to subtract from the ages of an owner's files, by the owner's first sequence number. */
  private final NavigableMap<Long, Long> shifts = new TreeMap<>();

  /** Reads two points for each change of the owner. */
  FolderAges(List<BackupFolder.Hour> hours, Point newest) throws IOException {
    long shift = 0;
    for (Point last = newest; last != null; ) {
      long first = last.firstSequence();
      shifts.put(first, shift);
      // Each owner begins a new directory.
      int split = (int) hours.stream().filter(hour -> hour.sequence() < first).count();
      Point before = lastPoint(hours.subList(0, split), true);
      if (before != null) {
        Point after =
            Objects.requireNonNullElse(lastPoint(hours.subList(split, hours.size()), false), last);
        shift += Math.max(0, before.ageMillis() - after.ageMillis());
      }
      last = before;
    }
    shifts.put(Long.MIN_VALUE, shift);
  }

  /** Reads the last point of the newest or the oldest directory that has an intact point. */
  private static @Nullable Point lastPoint(List<BackupFolder.Hour> hours, boolean ofNewest)
      throws IOException {
    for (int i = 0; i < hours.size(); i++) {
      Point point =
          hours.get(ofNewest ? hours.size() - 1 - i : i).newestAt(Long.MAX_VALUE).orElse(null);
      if (point != null) {
        return point;
      }
    }
    return null;
  }

  long ageMillis(Point point) {
    return point.ageMillis() - shiftMillis(point.firstSequence());
  }

  long day(Chain chain, Chain.File part) {
    return part.day() - shiftMillis(chain.sequence()) / FolderRun.DAY_MILLIS;
  }

  private long shiftMillis(long sequence) {
    return Objects.requireNonNull(shifts.floorEntry(sequence)).getValue();
  }
}
