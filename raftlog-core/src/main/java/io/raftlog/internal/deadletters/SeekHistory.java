package io.raftlog.internal.deadletters;

import io.raftlog.internal.backup.LogExport;
import io.raftlog.internal.backup.RunningBackup;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.trim.HeldLog;
import io.raftlog.internal.shared.deadletters.SkippedRecords;
import io.raftlog.internal.shared.deadletters.SkippedRecords.Skip;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;

/**
 * Determines from a running log which records were redelivered because of a consumer group's seeks,
 * and which records were skipped. Used only by the calling thread.
 *
 * <p>Each seek stores the index of the log's previous seek, so the search runs backwards. A seek
 * does not store the committed offset that it replaced, so that offset is taken from the group's
 * last commits before the seek.
 */
public final class SeekHistory {
  private static final int MAX_SEEK_ENTRIES = 1_000;
  private static final int MAX_COMMIT_ENTRIES = 20_000;

  /**
   * The deliveries between one seek and the next.
   *
   * @param timestamp when the leader appended the seek
   * @param certain the offsets that were redelivered, or will be if this is the last seek
   * @param possible the offsets that may have been redelivered
   * @param skipped the offsets that an operator skipped between this seek and the next
   */
  public record Pass(long timestamp, Range certain, Range possible, Set<Long> skipped) {
    static Pass unknown(long timestamp, long toOffset) {
      return new Pass(timestamp, new Range(0, 0), new Range(0, toOffset), Set.of());
    }
  }

  /** A range of offsets whose end is exclusive. */
  public record Range(long from, long to) {
    public boolean contains(long offset) {
      return offset >= from && offset < to;
    }
  }

  private final Checkpoint now;
  private final LogExport.Entries entries;
  private final SubscriptionId group;
  private int commitEntriesLeft = MAX_COMMIT_ENTRIES;

  private SeekHistory(Checkpoint now, LogExport.Entries entries, SubscriptionId group) {
    this.now = now;
    this.entries = entries;
    this.group = group;
  }

  /**
   * Returns the offsets that were redelivered to the group after each of its seeks, newest first.
   * Blocks.
   */
  public static List<Pass> read(RunningBackup.Source source, String group) throws IOException {
    try (HeldLog log = source.hold()) {
      return new SeekHistory(
              Checkpoint.decode(log.checkpoint()),
              source.repairing(index -> log.peek(index, 1)),
              SubscriptionId.of(group))
          .passes();
    } catch (StorageException | MalformedEntryException e) {
      throw unreadable(source, e);
    }
  }

  /** Returns the skips of all groups. Blocks. */
  public static SkippedRecords readSkips(RunningBackup.Source source) throws IOException {
    try (HeldLog log = source.hold()) {
      return skips(
          Checkpoint.decode(log.checkpoint()), source.repairing(index -> log.peek(index, 1)));
    } catch (StorageException | MalformedEntryException e) {
      throw unreadable(source, e);
    }
  }

  private static IOException unreadable(RunningBackup.Source source, Exception cause) {
    return new IOException(
        "cannot read the seeks of log %s: %s".formatted(source.log().id(), cause.getMessage()),
        cause);
  }

  private static long newestSeekIndex(Checkpoint now) {
    return now.tables().positions().logMarks().lastSeekIndex();
  }

  private static SkippedRecords skips(Checkpoint now, LogExport.Entries entries)
      throws IOException {
    long index = newestSeekIndex(now);
    long baseIndex = now.marks().base().index();
    Map<Skip, Long> timestamps = new HashMap<>();
    Map<String, Long> redeliveredFrom = new HashMap<>();
    long reachedOffset = 0;
    for (int left = MAX_SEEK_ENTRIES; left > 0 && index > baseIndex; left--) {
      LogEntry entry = entries.from(index).get(0);
      reachedOffset = entry.header().firstOffset();
      for (ControlRun.Seek seek : newestFirst(entry, ControlRun.Seek.class)) {
        index = seek.replaces();
        String group = seek.group().toString();
        switch (seek.mode()) {
          case MOVE, REWIND -> redeliveredFrom.merge(group, seek.position(), Math::min);
          case REMOVE -> redeliveredFrom.put(group, 0L);
          case SKIP -> {
            if (seek.position() < redeliveredFrom.getOrDefault(group, Long.MAX_VALUE)) {
              timestamps.putIfAbsent(new Skip(group, seek.position()), entry.header().timestamp());
            }
          }
          case SLICE, RESLICE, PAUSE, RESUME -> {}
        }
      }
    }
    // A skip follows its record in the log, so a trimmed skip concerns only a trimmed record.
    return new SkippedRecords(Map.copyOf(timestamps), index > baseIndex ? reachedOffset : 0);
  }

  private List<Pass> passes() throws IOException {
    long index = newestSeekIndex(now);
    long baseIndex = now.marks().base().index();
    long nextMoveIndex = 0;
    // The offset up to which a pass continues after the next move. A rewind ends only its rest.
    long continuedTo = Long.MAX_VALUE;
    List<Pass> passes = new ArrayList<>();
    Set<Long> skipped = new HashSet<>();
    for (int left = MAX_SEEK_ENTRIES; left > 0 && index > baseIndex; left--) {
      LogEntry entry = entries.from(index).get(0);
      for (ControlRun.Seek seek : newestFirst(entry, ControlRun.Seek.class)) {
        index = seek.replaces();
        if (!seek.group().equals(group)) {
          continue;
        }
        switch (seek.mode()) {
          case MOVE, REWIND -> {
            long end = entry.header().firstOffset();
            long reached =
                continuedTo >= end
                        || (seek.mode() == ControlRun.Seek.Mode.MOVE && seek.position() >= end)
                    ? continuedTo
                    : Math.max(continuedTo, committedOffset(entry.index(), nextMoveIndex));
            passes.add(pass(entry, seek.position(), reached, Set.copyOf(skipped)));
            nextMoveIndex = entry.index();
            long kept = seek.mode() == ControlRun.Seek.Mode.REWIND ? seek.position() : 0;
            continuedTo = Math.min(kept, reached);
            skipped.removeIf(offset -> offset >= kept);
          }
          case REMOVE -> {
            // The group may have been created again at any offset.
            passes.add(Pass.unknown(entry.header().timestamp(), entry.header().firstOffset()));
            return passes;
          }
          case SKIP -> skipped.add(seek.position());
          case SLICE, RESLICE, PAUSE, RESUME -> {}
        }
      }
    }
    if (index > 0) { // Earlier seeks are trimmed, or beyond the limit of the search.
      passes.add(
          Pass.unknown(
              Long.MAX_VALUE,
              index > baseIndex ? Long.MAX_VALUE : now.tables().trim().startOffset()));
    }
    return passes;
  }

  private Pass pass(LogEntry seek, long from, long reached, Set<Long> skipped) {
    long end = seek.header().firstOffset();
    // Count only retained records as certain, because a trimmed record may have been deleted before
    // the group reached it.
    long retained = Math.max(from, now.tables().trim().startOffset());
    return new Pass(
        seek.header().timestamp(),
        new Range(retained, Math.min(end, reached)),
        // A consumer may have handled records that it could not commit before the next seek.
        new Range(from, end),
        skipped);
  }

  /**
   * Returns the offset that all of the group's slices had reached by their last commits between two
   * seeks, or 0 if the search does not find a commit for every slice.
   */
  private long committedOffset(long seekIndex, long nextSeekIndex) throws IOException {
    Map<SubscriptionId, Long> commits = new HashMap<>();
    for (long index = nextSeekIndex; index > seekIndex && commitEntriesLeft > 0; index--) {
      commitEntriesLeft--;
      for (ControlRun.Position commit :
          newestFirst(entries.from(index).get(0), ControlRun.Position.class)) {
        SubscriptionId slice = commit.subscription();
        if (!slice.group().equals(group) || commits.putIfAbsent(slice, commit.position()) != null) {
          continue;
        }
        LongSummaryStatistics offsets =
            commits.entrySet().stream()
                .filter(each -> each.getKey().sliceCount() == slice.sliceCount())
                .mapToLong(Map.Entry::getValue)
                .summaryStatistics();
        if (offsets.getCount() == slice.sliceCount()) {
          return offsets.getMin();
        }
      }
    }
    return 0;
  }

  private static <R> Deque<R> newestFirst(LogEntry entry, Class<R> type) {
    Deque<R> found = new ArrayDeque<>();
    if (!entry.checkBody().holdsRecords()) {
      return found; // The body of a trim or a membership change does not consist of runs.
    }
    for (RunCursor run = entry.runs(); run.nextRun(); ) {
      if (run.isControl() && type.isInstance(run.control())) {
        found.addFirst(type.cast(run.control()));
      }
    }
    return found;
  }
}
