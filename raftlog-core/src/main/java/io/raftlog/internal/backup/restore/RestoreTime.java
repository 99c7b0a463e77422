package io.raftlog.internal.backup.restore;

import io.raftlog.internal.backup.AssembledLog;
import io.raftlog.internal.backup.ClusterSource;
import io.raftlog.internal.backup.LogReplacement;
import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.FolderFiles;
import io.raftlog.internal.backup.folder.Point;
import io.raftlog.internal.backup.folder.ReplacedLogs;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.replica.log.Checkpoint;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Assembles logs from a backup folder as they were at a time, or at a restore point. Owned by one
 * thread.
 *
 * <ol>
 *   <li>Take the {@linkplain PointAtTime latest point} before the time. Its committed offsets are
 *       restored, because only they are safe beside the other logs' ends, whatever the leaders'
 *       clocks say.
 *   <li>Check that later points cover the time, and add the logs that were created in between.
 *   <li>Extend each log to its last entry whose timestamp is not after the time. If a clock was set
 *       back by over ten minutes, the entry with the latest such timestamp wins.
 * </ol>
 */
public final class RestoreTime {
  /**
   * How far a search by time looks past its first match, because a clock may have been wrong: 10
   * minutes. Timestamps decrease only if clocks differ by more than 10 seconds.
   */
  static final long SKEW_MILLIS = TimeUnit.MINUTES.toMillis(10);

  private final BackupFolder folder;
  private final Point point;
  private final Point newest;

  /** The time, or null to restore exactly the point. */
  private final @Nullable Instant time;

  /** The point, and the points after it until well after the time. */
  private final List<Point> window = new ArrayList<>();

  private RestoreTime(BackupFolder folder, Point point, @Nullable Instant time) throws IOException {
    this.folder = folder;
    this.point = point;
    this.newest = FolderPoints.newest(folder);
    this.time = time;
    window.add(point);
    if (time != null) {
      FolderPoints.forEach(
          folder,
          point.file().sequence() + 1,
          later ->
              later.firstSequence() == point.firstSequence()
                  && window.add(later)
                  && later.completeMillis() <= millis() + SKEW_MILLIS);
    }
  }

  /** Selects a point by its name, or the newest point if {@code name} is null. */
  public static RestoreTime ofPoint(Path root, @Nullable String name) throws IOException {
    BackupFolder folder = new BackupFolder(root);
    return new RestoreTime(
        folder,
        name == null ? FolderPoints.newest(folder) : FolderPoints.named(folder, name),
        null);
  }

  public static RestoreTime of(Path root, Instant time) throws IOException {
    BackupFolder folder = new BackupFolder(root);
    return new RestoreTime(folder, PointAtTime.find(folder, time), time);
  }

  /** The point whose committed offsets are restored. */
  public Point point() {
    return point;
  }

  private long millis() {
    return time == null ? Long.MIN_VALUE : time.toEpochMilli();
  }

  private boolean covers(Point later) {
    return later.completeMillis() >= millis();
  }

  /** Assembles and verifies all logs. */
  public ClusterSource cluster() throws IOException {
    try {
      return assembleCluster();
    } catch (FolderFiles.CorruptException | NoSuchFileException e) {
      throw WorkingPoint.explain(e, folder, point, null);
    }
  }

  private ClusterSource assembleCluster() throws IOException {
    if (window.stream().noneMatch(this::covers)) {
      throw FolderPoints.unavailable(folder, null, time);
    }
    Set<String> names = new TreeSet<>();
    window.forEach(each -> each.logs().forEach(log -> names.add(log.name())));
    List<AssembledLog> logs = new ArrayList<>();
    List<String> omissions = new ArrayList<>(point.omissions());
    if (time == null && point.equals(newest)) {
      FolderPoints.unreadableAfter(folder, newest)
          .forEach(file -> omissions.add(FolderPoints.describeLoss(file, newest)));
    }
    for (String name : names) {
      Cut cut = find(name);
      if (cut != null) {
        logs.add(AssembledLog.endingAt(input(cut.log(), cut.isNew()), cut.index()));
        if (!cut.isCovered()) {
          omissions.add(
              "log %s was deleted at about that time, and may lack its last records"
                  .formatted(name));
        }
      }
    }
    return ClusterSource.of(point.clusterId(), logs, omissions);
  }

  /** Assembles and verifies one log; see {@link io.raftlog.LogBackup#replace}. */
  public LogReplacement replacement(String name, boolean undoTrims) throws IOException {
    try {
      return assembleReplacement(name, undoTrims);
    } catch (FolderFiles.CorruptException | NoSuchFileException e) {
      // Undoing trims needs the files of the newest point, whichever point is selected.
      throw undoTrims ? e : WorkingPoint.explain(e, folder, point, name);
    }
  }

  private LogReplacement assembleReplacement(String name, boolean undoTrims) throws IOException {
    Cut cut = find(name);
    if (cut == null || !cut.isCovered()) {
      throw FolderPoints.unavailable(folder, name, time == null ? point.file().name() : time);
    }
    AssembledLog.Input input = input(cut.log(), cut.isNew());
    ReplacedLogs archive = new ReplacedLogs(folder, newest.log(name).orElse(null));
    if (!undoTrims) {
      return LogReplacement.of(AssembledLog.endingAt(input, cut.index()), false, archive);
    }
    Point.Log last = sameChain(newest, cut.log()).orElse(null);
    if (last == null) {
      throw new IOException(
          "the trims of log %s cannot be undone, because the log was deleted or restored since then, or the folder lacks some of its later entries; `raftlog verify` lists its periods"
              .formatted(name));
    }
    return LogReplacement.of(
        AssembledLog.untrimmed(input, cut.index(), last.cutIndex()), true, archive);
  }

  /** Returns the point's committed offsets of all logs but one, by log and consumer group. */
  public Map<String, Map<String, Long>> committedOffsetsExcept(String name) throws IOException {
    Map<String, Map<String, Long>> offsets = new TreeMap<>();
    for (Point.Log log : point.logs()) {
      if (!log.name().equals(name)) {
        offsets.put(log.name(), input(log, false).committedOffsets());
      }
    }
    return offsets;
  }

  /**
   * Where a log ends at the time.
   *
   * @param isNew whether the log was created after the point
   * @param isCovered whether a point after the time still has the log
   */
  private record Cut(Point.Log log, boolean isNew, long index, boolean isCovered) {}

  /** Returns null if the log did not exist, and throws if the time lies in a gap of the log. */
  private @Nullable Cut find(String name) throws IOException {
    Cut cut = point.log(name).isEmpty() ? null : extend(point.log(name).get(), false);
    for (int i = 1; i < window.size() && (cut == null || !cut.isCovered()); i++) {
      Point.Log log = window.get(i).log(name).orElse(null);
      Point before = window.get(i - 1);
      if (log == null || sameChain(before, log).isPresent()) {
        continue;
      }
      if (log.firstIndex() == 1) {
        Cut created = extend(log, true);
        // The first entry may have no timestamp, and has no records.
        cut = created.index() > 1 ? created : cut;
      } else if (!covers(before)) {
        throw FolderPoints.unavailable(folder, name, time);
      }
    }
    return cut;
  }

  private Cut extend(Point.Log log, boolean isNew) throws IOException {
    long cutIndex = isNew ? 0 : log.cutIndex();
    if (time == null) {
      return new Cut(log, false, cutIndex, true);
    }
    List<Point> points = window.stream().filter(each -> sameChain(each, log).isPresent()).toList();
    // Read at least to the end of the first point after the time, even if a clock was far ahead.
    Point covering = points.stream().filter(this::covers).findFirst().orElse(null);
    Point last = points.get(points.size() - 1);
    long minIndex = sameChain(covering == null ? last : covering, log).orElseThrow().cutIndex();
    long maxIndex = sameChain(newest, log).or(() -> sameChain(last, log)).orElseThrow().cutIndex();
    Point after = window.stream().filter(this::covers).findFirst().orElse(last);
    // A log that is newer than the first point after the time needs none of its files.
    long neededIndex = after.file().sequence() < points.get(0).file().sequence() ? 0 : minIndex;
    TimeCut cut = new TimeCut(millis(), cutIndex, isNew ? 0 : log.cutMillis());
    try (Chain.Reader entries = folder.chain(log.chain()).reader()) {
      for (long index = cutIndex + 1; index <= maxIndex; index++) {
        EntryHeader entry;
        try {
          entry = entries.read(index).header();
        } catch (FolderFiles.CorruptException e) {
          if (index <= neededIndex) {
            throw e;
          }
          break; // A copy of a live folder lacks its newest parts.
        }
        cut.add(entry, index > neededIndex ? after.completeMillis() : 0);
        if (index >= minIndex && cut.isFinal()) {
          break;
        }
      }
    }
    return new Cut(log, isNew, cut.index(), covering != null);
  }

  private static Optional<Point.Log> sameChain(Point other, Point.Log log) {
    return other.log(log.name()).filter(found -> found.chain().equals(log.chain()));
  }

  private AssembledLog.Input input(Point.Log log, boolean isNew) throws IOException {
    Chain chain = folder.chain(log.chain());
    Chain.Reader reader = chain.reader();
    return new AssembledLog.Input(
        log.name(),
        log.formation(),
        log.created(),
        log.options(),
        isNew ? Checkpoint.empty() : chain.checkpoint(log.checkpoint()),
        isNew ? 0 : log.capturedIndex(),
        reader,
        reader);
  }
}
