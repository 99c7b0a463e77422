package io.raftlog.internal.backup.restore;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.Point;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the newest point whose files are all intact, for example in a copy of a folder that was
 * made while backups ran. It reads each file at most once. Owned by one thread.
 */
final class WorkingPoint {
  private final BackupFolder folder;
  private final @Nullable String onlyLog;
  private final Map<String, List<Chain.File>> parts = new HashMap<>();
  private final Map<Chain.File, Boolean> intact = new HashMap<>();

  private WorkingPoint(BackupFolder folder, @Nullable String onlyLog) {
    this.folder = folder;
    this.onlyLog = onlyLog;
  }

  /** Returns the newest working point up to {@code from}, for one log or, with null, for all. */
  static @Nullable Point find(BackupFolder folder, Point from, @Nullable String log)
      throws IOException {
    WorkingPoint search = new WorkingPoint(folder, log);
    for (Point point = from; point != null; ) {
      Predicate<Point> sharesDefect = search.defectOf(point);
      if (sharesDefect == null) {
        return log == null || point.log(log).isPresent() ? point : null;
      }
      // The points that need the same file are consecutive, so one search skips them all.
      long sequence = point.file().sequence();
      point =
          FolderPoints.last(
              folder, each -> each.file().sequence() < sequence && !sharesDefect.test(each));
    }
    return null;
  }

  /** Adds the way out to the failure of a restore that lacked a file. */
  static IOException explain(
      IOException failure, BackupFolder folder, Point from, @Nullable String log)
      throws IOException {
    String advice = describe(folder, from, find(folder, from, log));
    return new IOException(FolderCheck.describe(failure) + "; " + advice, failure);
  }

  /** Says what to do about a point that lacks a file, given the result of {@link #find}. */
  static String describe(BackupFolder folder, Point broken, @Nullable Point working)
      throws IOException {
    // Only the folder's owner can copy files again.
    boolean isOfOwner = broken.firstSequence() == FolderPoints.newest(folder).firstSequence();
    String repair =
        isOfOwner
            ? "if the cluster is still running, first run `%s`, which copies missing files again. Otherwise, "
                .formatted(folder.backupCommand())
            : "";
    if (working == null) {
      return repair + "no earlier restore point has all its files";
    }
    return repair
        + "the newest restore point that has all its files is complete until %s, and %s: use --at %s"
            .formatted(
                Instant.ofEpochMilli(working.completeMillis() - 1),
                working.firstSequence() == broken.firstSequence()
                    ? "the same cluster wrote it"
                    : "another, earlier cluster wrote it, so it has none of the later cluster's new records. To accept that loss",
                working.file().name());
  }

  /** Returns null if the point works, and otherwise a test for the points that need the same. */
  private @Nullable Predicate<Point> defectOf(Point point) throws IOException {
    for (Point.Log log : point.logs()) {
      if (onlyLog != null && !onlyLog.equals(log.name())) {
        continue;
      }
      Chain chain = folder.chain(log.chain());
      if (!isIntact(chain.file(log.checkpoint()))) {
        return other ->
            other.log(chain).filter(same -> same.checkpoint().equals(log.checkpoint())).isPresent();
      }
      long missing = firstMissing(chain, log);
      if (missing <= log.cutIndex()) {
        return other -> other.log(chain).filter(same -> same.cutIndex() >= missing).isPresent();
      }
    }
    return null;
  }

  private long firstMissing(Chain chain, Point.Log log) throws IOException {
    List<Chain.File> listed = parts.get(chain.name());
    if (listed == null) {
      listed = chain.parts();
      parts.put(chain.name(), listed);
    }
    long next = log.firstIndex();
    for (Chain.File part : listed) {
      if (next <= log.cutIndex() && part.first() <= next && next <= part.last() && isIntact(part)) {
        next = part.last() + 1;
      }
    }
    return next;
  }

  private boolean isIntact(Chain.File file) throws IOException {
    Boolean known = intact.get(file);
    if (known == null) {
      known = file.isIntact();
      intact.put(file, known);
    }
    return known;
  }
}
