package io.raftlog.simulation.machines;

import io.raftlog.LogRecord;
import io.raftlog.StateOptions;
import io.raftlog.internal.entry.ControlRun;
import io.raftlog.internal.entry.EntryKind;
import io.raftlog.internal.entry.RunCursor;
import io.raftlog.internal.log.LogEntry;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Counters;
import io.raftlog.simulation.invariants.CommittedLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The records, snapshots and skips of the committed log, which is never trimmed here. Checks the
 * order of snapshots, skips and trims. Owned by the run's thread.
 */
final class Transcript {
  /** The codes of internal records, as the format fixes them. */
  private static final byte TICK = 1;

  private static final byte BEGIN = 2;
  private static final byte PART = 3;
  private static final byte END = 4;
  private static final byte SKIP = 7;
  private static final byte CHECKSUM = 9;

  /** What a command counts for, see {@link StateOptions#snapshotBytes}. */
  private static final int COMMAND_BYTES = Command.BYTES + 64;

  /** A record; an internal one has no command. */
  record Line(LogRecord record, long logTimeNanos, @Nullable Command command) {
    /** The node that has submitted the command. */
    String node() {
      return record.producerId().substring(0, record.producerId().indexOf('-'));
    }
  }

  /** The decision at an offset to skip a command. */
  record Skip(long offset, long commandOffset) {}

  /** By offset. */
  final List<Line> lines = new ArrayList<>();

  final List<Skip> skips = new ArrayList<>();

  private final CommittedLog committed;
  private final Counters counters;

  /** The length of each complete snapshot, by its offset. */
  private final Map<Long, Long> lengths = new HashMap<>();

  private long index;
  private long beginOffset;
  private long snapshotOffset;

  Transcript(CommittedLog committed, Counters counters) {
    this.committed = committed;
    this.counters = counters;
  }

  /** Reads the entries that were committed since the last call. */
  void refresh() {
    while (index < committed.lastIndex()) {
      LogEntry entry = LogEntry.parse(committed.at(++index).entry().bytes());
      if (entry.header().kind() == EntryKind.RECORDS) {
        addRecords(entry);
        addCommits(entry);
      }
      Violation.unless(
          startOffset() <= snapshotOffset,
          "LogKeepsTheSnapshot",
          () -> "the log begins at " + startOffset() + ", the snapshot at " + snapshotOffset);
    }
  }

  private void addRecords(LogEntry entry) {
    for (long offset = lines.size(); entry.holds(offset); offset++) {
      LogRecord record = entry.record(offset);
      boolean isInternal = entry.isInternal(offset);
      lines.add(
          new Line(record, entry.header().logTimeNanos(), isInternal ? null : Command.of(record)));
      if (isInternal) {
        ByteBuffer signal = record.payload();
        addSignal(offset, signal.get(), signal.getLong());
      }
    }
  }

  private void addSignal(long offset, byte code, long number) {
    switch (code) {
      case TICK -> counters.add("machine.log.ticks");
      case PART -> counters.add("machine.log.snapshotParts");
      case CHECKSUM -> counters.add("machine.log.checksums");
      case END -> lengths.put(beginOffset, number);
      case BEGIN -> {
        counters.add("machine.log.snapshotsBegun");
        beginOffset = offset;
      }
      case SKIP -> {
        counters.add("machine.log.skips");
        Violation.unless(
            snapshotOffset <= number || isSkipped(number),
            "NoSnapshotHasASkippedCommand",
            () -> "skip of " + number + " after the snapshot at " + snapshotOffset);
        skips.add(new Skip(offset, number));
      }
      default -> {}
    }
  }

  private void addCommits(LogEntry entry) {
    for (RunCursor run = new RunCursor(entry.bytes().duplicate()); run.nextRun(); ) {
      if (run.isControl() && run.control() instanceof ControlRun.Position commit) {
        counters.add("machine.log.snapshotsCommitted");
        snapshotOffset = commit.position();
        Violation.unless(
            hasSnapshotAt(snapshotOffset),
            "CommittedSnapshotIsComplete",
            () -> "the snapshot at " + snapshotOffset + " has no end at entry " + index);
      }
    }
  }

  boolean isSkipped(long offset) {
    return skips.stream().anyMatch(skip -> skip.commandOffset() == offset);
  }

  boolean hasSnapshotAt(long offset) {
    return offset <= snapshotOffset && lengths.containsKey(offset);
  }

  boolean isSnapshotDue(long snapshotBytes) {
    long bytes = (long) COMMAND_BYTES * commands(snapshotOffset, lines.size()).size();
    return bytes >= Math.max(snapshotBytes, lengths.getOrDefault(snapshotOffset, 0L))
        || skips.stream().anyMatch(skip -> skip.offset() > snapshotOffset);
  }

  /** The offsets of the commands from one offset to another, which is exclusive. */
  List<Long> commands(long fromOffset, long toOffset) {
    return LongStream.range(fromOffset, toOffset)
        .filter(offset -> lines.get((int) offset).command() != null)
        .boxed()
        .toList();
  }

  long snapshotOffset() {
    return snapshotOffset;
  }

  long startOffset() {
    return committed.trimAt(index).startOffset();
  }

  long endOffset() {
    return committed.endOffsetAt(committed.lastIndex());
  }
}
