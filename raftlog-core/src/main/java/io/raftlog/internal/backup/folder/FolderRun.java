package io.raftlog.internal.backup.folder;

import io.raftlog.BackupRun;
import io.raftlog.internal.backup.LogCut;
import io.raftlog.internal.backup.LogExport;
import io.raftlog.internal.backup.RunningBackup;
import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.SparseIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds one restore point to a backup folder. Owned by one thread.
 *
 * <ol>
 *   <li>The caller reads the newest point. Reading it first ensures that no cut precedes it.
 *   <li>Choose the cuts; see {@link RunningBackup}. The logs have now formed, so check the {@link
 *       Ownership}.
 *   <li>Copy each log's entries after the previous cut, if the formation and the term at that cut
 *       match, and this member still has the next entry. Otherwise begin a new {@link Chain}.
 *   <li>Store a checkpoint where a chain begins, and once a day if the log has changed.
 *   <li>Write the point, or confirm the previous point if nothing has changed.
 * </ol>
 *
 * <p>Any member can continue a chain. Concurrent runs are harmless, because they write different
 * files with the same committed entries.
 */
final class FolderRun {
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
  private final RunMarker marker;
  private final Set<String> incompleteChains;

  /** The chains whose repair was requested in the folder. */
  private final List<String> repairs;

  private final Map<String, Point.Log> previousLogs = new HashMap<>();
  private final List<Point.Log> logs = new ArrayList<>();
  private final List<BackupRun.Gap> gaps = new ArrayList<>();
  private long records;
  private long bytes;

  private FolderRun(
      Ownership ownership,
      @Nullable Point newest,
      Set<String> incompleteChains,
      boolean takesOver,
      RunMarker marker)
      throws IOException {
    this.folder = ownership.folder();
    this.member = ownership.member();
    this.newest = Optional.ofNullable(newest);
    this.previous = this.newest.filter(ownership::isOwn).orElse(null);
    if (newest != null && previous == null) {
      if (!takesOver) {
        throw ownership.foreign(newest);
      }
      ownership.checkMayTakeOver(newest);
    }
    this.sequence = newest == null ? 1 : newest.file().sequence() + 1;
    this.millis = member.nowMillis();
    this.ageMillis = newest == null ? 0 : age(newest, millis);
    this.marker = marker;
    this.incompleteChains = incompleteChains;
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
   * Performs steps 2 to 5.
   *
   * @param newest the result of {@link Ownership#newest}
   * @param incompleteChains chains to repair, because the newest point lacks files of them
   * @param takesOver whether the run may follow a point of another cluster
   */
  static Result add(
      Ownership ownership,
      @Nullable Point newest,
      Set<String> incompleteChains,
      boolean takesOver,
      RunMarker marker)
      throws IOException {
    RunningBackup.Member member = ownership.member();
    long startMillis = member.nowMillis();
    try (RunningBackup backup = new RunningBackup(member)) {
      backup.cutAll();
      FolderRun run = new FolderRun(ownership, newest, incompleteChains, takesOver, marker);
      backup.copyAll(cut -> run.logs.add(run.copy(cut)));
      Point point = run.finish(startMillis, backup.omissions());
      hold(run.folder, point, member);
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
    marker.renew();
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
    if (had != null && first < had.firstIndex()) {
      // A repair would lower the chain's first index, which pruning relies on never to decrease.
      repairs.remove(had.chain());
      had = incompleteChains.contains(had.chain()) ? null : had;
    }
    Chain chain =
        folder.chain(
            had != null ? had.chain() : cut.name() + "_" + cut.formation() + "_" + sequence);
    if (had == null) {
      FolderFiles.createDirectory(chain.path());
    }
    boolean repaired =
        had != null && (repairs.contains(chain.name()) || incompleteChains.contains(chain.name()));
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
          marker.renew();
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
    LogExport.Entries source =
        index -> {
          marker.renew();
          return cut.entries().from(index);
        };
    for (long from = first; from <= last; ) {
      // A part's name contains its last index, and it cannot be renamed, so measure it first.
      long next = from;
      for (long size = 0; next <= last && size < Chain.MAX_PART_BYTES; ) {
        List<LogEntry> entries = source.from(next);
        size += entries.stream().mapToLong(LogEntry::length).sum();
        next = Math.min(next + entries.size(), last + 1);
      }
      bytes += chain.addPart(from, next - 1, day(), source);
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
