package io.raftlog.internal.backup.folder;

import io.raftlog.BackupRun;
import io.raftlog.internal.backup.LogCut;
import io.raftlog.internal.backup.RunningBackup;
import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.SparseIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds one restore point to a backup folder. Owned by one thread.
 *
 * <ol>
 *   <li>The caller reads the newest point. Reading it first ensures that no cut precedes it.
 *   <li>Choose the cuts; see {@link RunningBackup}.
 *   <li>Copy each log's entries after the previous cut, if the formation and the term at that cut
 *       match, and this member still has the next entry. Otherwise begin a new {@link Chain}.
 *   <li>Store a checkpoint where a chain begins, and once a day if the log has changed.
 *   <li>Write the point, or confirm the previous point if nothing has changed.
 * </ol>
 *
 * <p>Any member can continue a chain. Concurrent runs are harmless, because they write different
 * files with the same committed entries.
 */
public final class FolderRun {
  static final long DAY_MILLIS = 24 * BackupFolder.HOUR_MILLIS;

  /** The most that one run can age the folder. An idle cluster writes a point every 24 hours. */
  private static final long MAX_STEP_MILLIS = 25 * BackupFolder.HOUR_MILLIS;

  private static final Logger LOG = LoggerFactory.getLogger(FolderRun.class);

  /** The newest point after a run, and what the run has added. */
  record Result(Point point, BackupRun summary) {}

  private final BackupFolder folder;
  private final RunningBackup.Member member;
  private final Optional<Point> newest;

  /** The newest point, if this cluster wrote it. */
  private final @Nullable Point previous;

  private final long sequence;
  private final long millis;
  private final long ageMillis;
  private final List<String> repairs;
  private final Map<String, Point.Log> previousLogs = new HashMap<>();
  private final List<Point.Log> logs = new ArrayList<>();
  private final List<BackupRun.Gap> gaps = new ArrayList<>();
  private long records;
  private long bytes;

  private FolderRun(
      BackupFolder folder, RunningBackup.Member member, Optional<Point> newest, long millis)
      throws IOException {
    this.folder = folder;
    this.member = member;
    this.newest = newest;
    this.previous = newest.filter(point -> isOwn(point, member)).orElse(null);
    this.sequence = newest.map(point -> point.file().sequence()).orElse(0L) + 1;
    this.millis = millis;
    this.ageMillis = previous == null ? 0 : age(previous, millis);
    this.repairs = new ArrayList<>(folder.requestedRepairs());
    if (previous != null) {
      previous.logs().forEach(log -> previousLogs.put(log.name(), log));
    }
  }

  /** Returns the folder's age at a time. A clock that jumps by a year ages it by about a day. */
  static long age(Point previous, long millis) {
    long step = millis - previous.file().millis();
    return Math.max(
        0, previous.ageMillis() + Math.max(-MAX_STEP_MILLIS, Math.min(step, MAX_STEP_MILLIS)));
  }

  /**
   * Reads the newest point, and checks that the member may add to the folder. The folder itself is
   * never created, because it is also missing when its volume is not mounted.
   */
  static Optional<Point> newest(BackupFolder folder, RunningBackup.Member member)
      throws IOException {
    if (!Files.isDirectory(folder.root())) {
      throw new IOException(
          "the backup folder %s does not exist or is not accessible; create it, or mount its volume"
              .formatted(folder.root()));
    }
    Optional<Point> newest = folder.newest();
    String owner = newest.map(Point::clusterId).orElse(member.clusterId());
    if (!owner.equals(member.clusterId())) {
      throw new IOException(
          "the backup folder %s belongs to cluster \"%s\"; give cluster \"%s\" a folder of its own"
              .formatted(folder.root(), owner, member.clusterId()));
    }
    return newest;
  }

  /**
   * Whether the member's cluster wrote a point. A cluster that was restored, or started empty,
   * shares no formation with an earlier cluster of the same name.
   */
  static boolean isOwn(Point point, RunningBackup.Member member) {
    if (!point.catalog().isEmpty() && point.catalog().equals(member.catalogFormation())) {
      return true;
    }
    Set<String> own =
        member.running().stream()
            .flatMap(source -> source.log().status().formationId().stream())
            .map(String::valueOf)
            .collect(Collectors.toSet());
    return point.logs().isEmpty()
        || point.logs().stream().anyMatch(log -> own.contains(log.formation()));
  }

  /**
   * Performs steps 2 to 5.
   *
   * @param newest the result of {@link #newest}
   * @param clock the time in milliseconds since 1970
   */
  static Result add(
      BackupFolder folder, RunningBackup.Member member, Optional<Point> newest, LongSupplier clock)
      throws IOException {
    long startMillis = clock.getAsLong();
    try (RunningBackup backup = new RunningBackup(member)) {
      backup.cutAll();
      FolderRun run = new FolderRun(folder, member, newest, clock.getAsLong());
      backup.copyAll(cut -> run.logs.add(run.copy(cut)));
      Point point = run.finish(startMillis, backup.omissions());
      hold(folder, point, member);
      return new Result(
          point,
          new BackupRun(
              point.file().name(),
              Instant.ofEpochMilli(startMillis),
              run.logs.stream().map(Point.Log::name).toList(),
              run.records,
              run.bytes,
              point.omissions(),
              run.gaps));
    }
  }

  /** See {@link io.raftlog.ClusterBackup#addTo}. */
  public static BackupRun addTo(Path path, RunningBackup.Member member) throws IOException {
    BackupFolder folder = new BackupFolder(path);
    Optional<Point> newest = newest(folder, member);
    Result result = add(folder, member, newest, member::nowMillis);
    if (newest.isPresent() && newest.get().day() < result.point().day()) {
      new Pruning(folder, result.point(), () -> false).merge();
    }
    return result.summary();
  }

  /** Keeps the entries after a point's cuts on this member, so that a trim leaves no gap. */
  static void hold(BackupFolder folder, Point point, RunningBackup.Member member) {
    Map<String, Long> cuts = new HashMap<>();
    point.logs().forEach(log -> cuts.put(log.name() + "_" + log.formation(), log.cutIndex()));
    for (RunningBackup.Source source : member.running()) {
      String key = source.log().id() + "_" + source.log().status().formationId().orElse(null);
      source
          .holds()
          .keepAfter(folder.root().toString(), cuts.getOrDefault(key, 0L), member.nowNanos());
    }
  }

  private Point.Log copy(LogCut cut) throws IOException {
    Point.Log had = previousLogs.get(cut.name());
    had = had != null && had.formation().equals(cut.formation()) ? had : null;
    if (had != null && cut.options() == null && had.cutIndex() > cut.lastIndex()) {
      return had; // Another member has a longer copy of this log, which no builder names.
    }
    Checkpoint captured = Checkpoint.decode(cut.captured());
    SparseIndex marks = captured.marks();
    long first = marks.base().index() + 1;
    if (had != null && had.endOffset() < marks.base().endOffset()) {
      gaps.add(new BackupRun.Gap(cut.name(), had.endOffset(), marks.base().endOffset()));
      LOG.warn(
          "node={} log={} the backup folder {} lacks the offsets from {} to {}, which were deleted before a backup copied them",
          member.id(),
          cut.name(),
          folder.root(),
          had.endOffset(),
          marks.base().endOffset() - 1);
    }
    had = had != null && continues(had, cut, marks) ? had : null;
    Chain chain =
        folder.chain(
            had != null ? had.chain() : cut.name() + "_" + cut.formation() + "_" + sequence);
    if (had == null) {
      FolderFiles.createDirectory(chain.path());
    }
    if (had != null && first < had.firstIndex()) {
      repairs.remove(chain.name()); // Pruning relies on a first index that never decreases.
    }
    boolean repaired = had != null && repairs.contains(chain.name());
    if (had != null && repaired) {
      repair(chain, cut, first, had);
    }
    addParts(chain, cut, had == null ? first : had.cutIndex() + 1, cut.lastIndex());
    String checkpoint;
    if (had == null || repaired || isCheckpointDue(chain, had, captured)) {
      checkpoint = chain.addCheckpoint(cut.captured(), captured.appliedIndex(), day());
      bytes += cut.captured().remaining();
    } else {
      checkpoint = had.checkpoint();
      first = had.firstIndex();
    }
    EntryHeader last = cut.lastIndex() > marks.base().index() ? header(cut, cut.lastIndex()) : null;
    cut.release().accept(cut.lastIndex() + 1);
    long endOffset = last == null ? marks.base().endOffset() : last.endOffset();
    records += endOffset - (had == null ? marks.base().endOffset() : had.endOffset());
    return new Point.Log(
        cut.name(),
        cut.formation(),
        chain.name(),
        cut.created(),
        cut.options() == null ? null : LogTemplate.ofBackup(cut.options()),
        checkpoint,
        first,
        cut.capturedIndex(),
        cut.lastIndex(),
        last == null ? marks.baseTerm() : last.term(),
        last == null ? captured.timestamp() : last.timestamp(),
        endOffset);
  }

  /** Uncommitted entries never extend a chain, because other entries may replace them. */
  private static boolean continues(Point.Log had, LogCut cut, SparseIndex marks)
      throws IOException {
    long index = had.cutIndex();
    long base = marks.base().index();
    return base <= index
        && (index == cut.lastIndex()
            || (index < cut.lastIndex() && cut.commitIndex() == cut.lastIndex()))
        && had.cutTerm() == (index == base ? marks.baseTerm() : header(cut, index).term());
  }

  private static EntryHeader header(LogCut cut, long index) throws IOException {
    return cut.entries().from(index).get(0).header();
  }

  /**
   * A new checkpoint shortens a restore, and lets the folder drop trimmed entries. It is unusable
   * while this member has older entries than the chain.
   */
  private boolean isCheckpointDue(Chain chain, Point.Log had, Checkpoint captured) {
    Chain.File stored = chain.file(had.checkpoint());
    long first = captured.marks().base().index() + 1;
    return stored.day() != day()
        && first >= had.firstIndex()
        && (first > had.firstIndex() || captured.appliedIndex() > stored.first());
  }

  /** Copies the entries that no intact part has, and deletes the corrupted parts among them. */
  private void repair(Chain chain, LogCut cut, long first, Point.Log had) throws IOException {
    FolderFiles.createDirectory(chain.path());
    List<Chain.File> replaced = new ArrayList<>();
    long next = first;
    for (Chain.File part : chain.parts()) {
      if (part.last() >= first && part.first() <= had.cutIndex()) {
        try {
          FolderFiles.verify(part.path());
          addParts(chain, cut, next, part.first() - 1);
          next = Math.max(next, part.last() + 1);
        } catch (FolderFiles.CorruptException | NoSuchFileException e) {
          replaced.add(part);
        }
      }
    }
    addParts(chain, cut, next, had.cutIndex());
    for (Chain.File part : replaced) {
      if (part.first() >= first && part.last() <= had.cutIndex()) {
        Files.deleteIfExists(part.path());
      }
    }
    LOG.info("node={} log={} repaired in {}", member.id(), cut.name(), folder.root());
  }

  private void addParts(Chain chain, LogCut cut, long first, long last) throws IOException {
    for (long from = first; from <= last; ) {
      // A part's name contains its last index, and it cannot be renamed, so measure it first.
      long next = from;
      for (long size = 0; next <= last && size < Chain.MAX_PART_BYTES; ) {
        List<LogEntry> entries = cut.entries().from(next);
        size += entries.stream().mapToLong(LogEntry::length).sum();
        next = Math.min(next + entries.size(), last + 1);
      }
      bytes += chain.addPart(from, next - 1, day(), cut.entries());
      from = next;
    }
  }

  private long day() {
    return ageMillis / DAY_MILLIS;
  }

  private Point finish(long startMillis, List<String> omissions) throws IOException {
    Point point;
    if (previous != null
        && previous.logs().equals(logs)
        && previous.omissions().equals(omissions)
        && previous.day() == day()
        && previous.file().millis() <= millis) {
      point = previous.with(folder.confirm(previous.file(), startMillis, member.id()));
    } else {
      point =
          new Point(
              folder.newPoint(
                  previous == null ? null : previous.file(), sequence, millis, member.id()),
              member.clusterId(),
              member.catalogFormation(),
              previous == null ? sequence : previous.firstSequence(),
              newest.map(last -> last.file().name()).orElse(""),
              startMillis,
              ageMillis,
              List.copyOf(logs),
              omissions);
      bytes += point.write();
      if (!omissions.isEmpty() && (previous == null || !previous.omissions().equals(omissions))) {
        LOG.warn("node={} folder={} {}", member.id(), folder.root(), omissions);
      }
    }
    for (String chain : repairs) {
      folder.endRepair(chain);
    }
    return point;
  }
}
