package io.raftlog.simulation.machines;

import io.raftlog.LogRecord;
import io.raftlog.StateOptions;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Counters;
import io.raftlog.simulation.invariants.CommittedLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records, snapshots and skips of the committed log, which is never trimmed here. Checks the
 * order of snapshots, skips and trims. Owned by the run's thread.
 */
final class Transcript {
  /** The type codes of internal records, as defined by the storage format. */
  private static final byte TICK = 1;

  private static final byte BEGIN = 2;
  private static final byte PART = 3;
  private static final byte END = 4;
  private static final byte SKIP = 7;
  private static final byte CHECKSUM = 9;
  private static final byte CONFIRMATION = 10;
  private static final byte SAVE_FAILED = 11;
  private static final byte SAVE_HANGS = 12;
  private static final byte RELOAD = 13;
  private static final byte OWN_EXPIRIES = 14;

  /** The constant that the format adds to an offset when it stores how far commands are applied. */
  private static final long MARK_BASE = 1L << 62;

  private static final String SAVE_FAILURES = "machine.log.failedSaves";

  /** The overhead that each command counts towards {@link StateOptions#snapshotBytes}. */
  private static final int COMMAND_OVERHEAD_BYTES = 64;

  /** A record with its log time and its decoded command, which is null for an internal record. */
  record Line(LogRecord record, long logTimeNanos, @Nullable Command command) {
    /** The node that has submitted the command. */
    String node() {
      return record.producerId().substring(0, record.producerId().indexOf('-'));
    }
  }

  /** A record at {@code offset} that skips the command at {@code commandOffset}. */
  record Skip(long offset, long commandOffset) {}

  /** All committed records, indexed by offset. */
  final List<Line> lines = new ArrayList<>();

  final List<Skip> skips = new ArrayList<>();

  private final CommittedLog committed;
  private final Counters counters;

  /** The length of each complete snapshot, by its offset. */
  private final Map<Long, Long> lengths = new HashMap<>();

  /** The offsets of the complete snapshots that the application has corrupted. */
  private final Set<Long> damaged = new HashSet<>();

  private int parts;
  private byte lastPartByte;
  private long ownExpiriesOffset = Long.MAX_VALUE;
  private long reloadOffset = -1;
  private long markedOffset;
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
        addSignal(offset, record.payload());
      }
    }
  }

  /**
   * Processes an internal record. Corruption and reloads of a snapshot at offset 0 are ignored,
   * because that snapshot holds the empty state and no node loads it.
   */
  private void addSignal(long offset, ByteBuffer signal) {
    byte code = signal.get();
    long number = signal.getLong();
    switch (code) {
      case TICK -> {
        if (signal.hasRemaining()) {
          addSignal(offset, signal);
        } else {
          counters.add("machine.log.ticks");
        }
      }
      case PART -> {
        counters.add("machine.log.snapshotParts");
        parts++;
        lastPartByte = signal.get(signal.limit() - 1);
      }
      case CONFIRMATION -> counters.add("machine.log.confirmations");
      case SAVE_FAILED -> counters.add(SAVE_FAILURES);
      case SAVE_HANGS -> counters.add("machine.log.hungSaves");
      case RELOAD -> {
        counters.add("machine.log.reloads");
        reloadOffset = number > 0 ? offset : reloadOffset;
      }
      case OWN_EXPIRIES -> ownExpiriesOffset = Math.min(ownExpiriesOffset, offset);
      case CHECKSUM -> counters.add("machine.log.checksums");
      case END -> {
        lengths.put(beginOffset, number);
        if (beginOffset > 0 && lastPartByte != HashChain.Damage.NONE.code) {
          counters.add("machine.log.badSnapshots");
          damaged.add(beginOffset);
        }
      }
      case BEGIN -> {
        counters.add("machine.log.snapshotsBegun");
        beginOffset = offset;
        parts = 0;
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
    for (RunCursor run = new RunCursor(entry.decompressed().bytes().duplicate()); run.nextRun(); ) {
      ControlRun control = run.isControl() ? run.control() : null;
      if (control instanceof ControlRun.Claim claim
          && claim.subscription().equals(SubscriptionId.APPLIED)) {
        markedOffset = claim.position() - MARK_BASE;
      } else if (control instanceof ControlRun.Position mark
          && mark.subscription().equals(SubscriptionId.APPLIED)) {
        markedOffset = Math.max(markedOffset, mark.position() - MARK_BASE);
      } else if (control instanceof ControlRun.Position commit
          && commit.subscription().equals(SubscriptionId.SNAPSHOT)) {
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
    long bytes =
        lines.stream()
            .skip(snapshotOffset)
            .mapToLong(
                line ->
                    line.command() == null
                        ? 0
                        : COMMAND_OVERHEAD_BYTES + line.command().encode().length)
            .sum();
    return bytes >= Math.max(snapshotBytes, lengths.getOrDefault(snapshotOffset, 0L))
        || skips.stream().anyMatch(skip -> skip.offset() > snapshotOffset);
  }

  /** The offsets of the commands from {@code fromOffset} to {@code toOffset}, exclusive. */
  List<Long> commands(long fromOffset, long toOffset) {
    return LongStream.range(fromOffset, toOffset)
        .filter(offset -> lines.get((int) offset).command() != null)
        .boxed()
        .toList();
  }

  long snapshotOffset() {
    return snapshotOffset;
  }

  /** The offset before which some state machine is known to have applied all commands. */
  long markedOffset() {
    return markedOffset;
  }

  /** The offset after which request ids expire individually, rather than in insertion order. */
  long ownExpiriesOffset() {
    return ownExpiriesOffset;
  }

  /** The offset of the last record that tells all nodes to load a rebuilt snapshot; -1 for none. */
  long reloadOffset() {
    return reloadOffset;
  }

  /** The number of parts written so far for the most recent snapshot. */
  int parts() {
    return parts;
  }

  long saveFailures() {
    return counters.of(SAVE_FAILURES);
  }

  boolean isDamaged(long offset) {
    return damaged.contains(offset);
  }

  boolean hasBadSnapshots() {
    return !damaged.isEmpty();
  }

  /** The offsets that a rebuild can start from: 0, and every complete, intact snapshot. */
  List<Long> soundSnapshots() {
    return Stream.concat(Stream.of(0L), lengths.keySet().stream())
        .filter(offset -> !isDamaged(offset))
        .sorted()
        .toList();
  }

  long startOffset() {
    return committed.trimAt(index).startOffset();
  }

  long endOffset() {
    return committed.endOffsetAt(committed.lastIndex());
  }
}
