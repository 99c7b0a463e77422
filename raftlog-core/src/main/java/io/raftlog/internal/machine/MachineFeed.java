package io.raftlog.internal.machine;

import io.raftlog.LogRecord;
import io.raftlog.LogStatus;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.support.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds the log into the state machine: restores the state, applies records, and stops at a
 * failure. A stopped feed keeps reading without a state, to find the skip or the snapshot that lets
 * it continue. Owned by the state machine's thread.
 */
final class MachineFeed<S extends StateMachine> {
  /**
   * The bytes of entries after which a round ends, so that results are delivered and queries run.
   */
  private static final int ROUND_BYTES = 32 << 10;

  /** The time after which a round ends, for slow commands. */
  private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The clock is read after this many records. */
  private static final int RECORDS_PER_CLOCK = 8;

  /** The step that has failed. */
  enum Step {
    LOAD,
    COMMAND,
    OTHER
  }

  /** Why the state was discarded. */
  record Stop(long offset, Throwable cause, Step step) {
    String describe(String logId) {
      return "has stopped at offset %s: %s. %s".formatted(offset, withCauses(cause), remedy(logId));
    }

    /** Describes an exception and its causes. Stops after four, because causes may form a cycle. */
    private static String withCauses(Throwable thrown) {
      StringBuilder text = new StringBuilder(thrown.toString());
      Throwable cause = thrown.getCause();
      for (int shown = 1; cause != null && shown < 4; shown++) {
        text.append(", caused by ").append(cause);
        cause = cause.getCause();
      }
      return text.toString();
    }

    private String remedy(String logId) {
      if (cause instanceof OutOfMemoryError) {
        return "Start the process with more heap";
      }
      return "Start it again when the cause is corrected"
          + switch (step) {
            case COMMAND ->
                ", or run `raftlog machine skip %s %s` if the command stops all nodes"
                    .formatted(logId, offset);
            case LOAD ->
                offset > 0
                    ? ", or run `raftlog machine rebuild %s %s` if the snapshot is bad"
                        .formatted(logId, offset - 1)
                    : "";
            case OTHER -> "";
          };
    }
  }

  /** A rebuild: the snapshot to load, and the log's end when it began. */
  private record Rebuilding(long fromOffset, long beganOffset) {}

  private final MachineLog log;
  private final Supplier<S> factory;
  private final StateOptions options;
  private final BiConsumer<LogRecord, Outcome> answers;
  private final SignalSender signals;
  private final SnapshotWriter writer;
  private final SkipVote vote;

  /** After {@link #restore}, exactly one of these three is set. */
  private @Nullable CompletableFuture<MachineState<S>> restoring;

  private volatile @Nullable MachineState<S> state;
  private @Nullable Stop stop;

  private @Nullable Restore<S> restore;
  private @Nullable Rebuilding rebuilding;
  private SnapshotSchedule schedule;
  private StateComparison comparison;
  private Progress progress;
  private @Nullable CompletableFuture<LogEntry> reading;
  private long nextOffset;

  /** The offset after the last command that was applied to the state. */
  private long commandsOffset;

  /**
   * The offset that must be reached before callers see the state or a stop, because an earlier view
   * could still be changed by a later record.
   */
  private long readyOffset;

  /** The snapshot of the last rebuild. It counts even before it is committed. */
  private long rebuiltOffset;

  MachineFeed(
      MachineLog log,
      Supplier<S> factory,
      StateOptions options,
      BiConsumer<LogRecord, Outcome> answers,
      SignalSender signals,
      SnapshotWriter writer,
      SkipVote vote) {
    this.log = log;
    this.factory = factory;
    this.options = options;
    this.answers = answers;
    this.signals = signals;
    this.writer = writer;
    this.vote = vote;
    resetObservers();
  }

  private void resetObservers() {
    schedule = new SnapshotSchedule(log, options.snapshotBytes());
    comparison = new StateComparison(log, signals, options.compareInterval());
    progress = new Progress(log, "is replaying the commands after its snapshot: remaining=");
  }

  /**
   * Starts to load the state from a snapshot. Discards the old state first, so that the heap never
   * holds both.
   */
  void restore() {
    discard();
    vote.reset();
    stop = null;
    nextOffset = 0;
    commandsOffset = 0;
    Rebuilding from = rebuilding;
    long rebuilt = rebuiltOffset;
    restore =
        new Restore<>(
            log, factory, newest -> from == null ? Math.max(newest, rebuilt) : from.fromOffset());
    restoring = log.inBackground(restore::run);
  }

  void discard() {
    state = null;
    restoring = null;
    reading = null;
    writer.abandon();
  }

  void rebuild(Rebuild.Start start) {
    vote.addSkipped(start.skipped());
    rebuilding = new Rebuilding(start.offset(), log.endOffset());
    restore();
  }

  /** Returns to the newest snapshot, unless the rebuild has ended. */
  void endRebuild() {
    if (rebuilding != null) {
      rebuilding = null;
      restore();
    }
  }

  /** Reads the records of one round. Returns whether more can be read immediately. */
  boolean work(long beganNanos) {
    if (restoring != null && restoring.isDone()) {
      begin(restoring);
    } else if (stop != null && stop.step() == Step.LOAD && hasNewerSnapshot()) {
      restore();
    }
    for (long bytes = 0; bytes < ROUND_BYTES; ) {
      LogEntry entry = canRead() ? nextEntry() : null;
      if (entry == null) {
        return false;
      }
      bytes += entry.uncompressedLength();
      while (canRead() && entry.holds(nextOffset)) {
        take(entry, nextOffset++);
        if (nextOffset % RECORDS_PER_CLOCK == 0
            && log.ports.nowNanos() - beganNanos >= ROUND_NANOS) {
          bytes = ROUND_BYTES;
          break;
        }
      }
    }
    if (state != null && nextOffset < readyOffset) {
      progress.report(readyOffset - nextOffset);
    }
    return true;
  }

  private void begin(CompletableFuture<MachineState<S>> done) {
    restoring = null;
    Throwable thrown = Futures.failureOf(done);
    nextOffset = Math.max(0, loadedOffset());
    if (thrown != null) {
      stopAt(new Stop(nextOffset, thrown, Step.LOAD));
      nextOffset = Math.max(nextOffset, log.startOffset());
      return;
    }
    state = done.join();
    readyOffset = log.endOffset();
    resetObservers();
  }

  /** The snapshot that the last restore has chosen; negative before its choice. */
  long loadedOffset() {
    return restore == null ? MachineLog.UNCLAIMED : restore.offset();
  }

  private boolean hasNewerSnapshot() {
    return rebuilding == null && log.snapshotOffset() > Math.max(0, loadedOffset());
  }

  private boolean canRead() {
    return !log.isClosed() && (state == null ? stop != null : !writer.isSaving());
  }

  /** The entry with the next record, or null if it is not available yet. */
  private @Nullable LogEntry nextEntry() {
    if (reading == null && nextOffset < log.endOffset()) {
      reading = log.replica.reader().entry(nextOffset);
      if (!reading.isDone()) {
        var unused = reading.whenComplete((entry, thrown) -> log.ports.wakeUp());
      }
    }
    CompletableFuture<LogEntry> read = reading;
    if (read == null || !read.isDone()) {
      return null;
    }
    reading = null;
    Throwable thrown = Futures.failureOf(read);
    if (thrown instanceof OffsetTrimmedException) {
      log.info("needs records that were trimmed, and continues from the newest snapshot");
      restore();
    }
    // Any other failure is either temporary, or has stopped the replica.
    return thrown == null ? read.join() : null;
  }

  private void take(LogEntry entry, long offset) {
    Step step = Step.OTHER;
    try {
      if (state != null) {
        state.advanceTo(entry.header());
      }
      if (entry.isInternal(offset)) {
        onSignal(Signal.decode(entry.record(offset)), offset);
      } else if (state != null) {
        step = Step.COMMAND;
        LogRecord command = entry.record(offset);
        Outcome outcome =
            state.apply(command, entry.header().logTimeNanos(), vote.isSkipped(offset));
        commandsOffset = offset + 1;
        if (rebuilding == null) {
          answers.accept(command, outcome);
        }
        schedule.count(command.payload().remaining());
        comparison.onCommand();
      }
    } catch (Throwable e) {
      state = null; // Drop the state first, since it may have filled the heap.
      if (stop == null) {
        stopAt(new Stop(offset, e, step));
      }
    }
  }

  private void onSignal(Signal signal, long offset) {
    vote.onSignal(signal, offset);
    writer.onSignal(signal);
    if (signal.kind() == Signal.Kind.SKIP && vote.addSkipped(List.of(signal.number()))) {
      log.warn(
          "is skipping the command at offset %s and rebuilding its state"
              .formatted(signal.number()),
          null);
      restore();
    } else if (signal.kind() == Signal.Kind.RELOAD && mustReload(signal.number(), offset)) {
      log.warn("is loading a rebuilt snapshot: offset=" + signal.number(), null);
      rebuilding = null;
      rebuiltOffset = signal.number();
      restore();
    }
    if (state == null) {
      return;
    }
    schedule.onSignal(signal, offset);
    switch (signal.kind()) {
      case BEGIN -> writer.onBegin(signal.number(), state, offset);
      case COMPARE -> {
        if (offset >= readyOffset && rebuilding == null) {
          comparison.onCompare(offset, state);
        }
      }
      case CHECKSUM -> {
        if (comparison.onChecksum(signal)) {
          schedule.replaceUpTo(offset); // The newest snapshot may come from the node that differs.
        }
      }
      case OWN_EXPIRIES -> state.requests().useOwnExpiries();
      case SCOPED_REQUESTS -> state.requests().useScopes();
      default -> {}
    }
  }

  /**
   * Whether a RELOAD signal applies to this feed. A rebuild ignores the signals of earlier
   * rebuilds, since their snapshots may be what it has to replace.
   */
  private boolean mustReload(long snapshotOffset, long offset) {
    return rebuilding == null
        ? snapshotOffset > loadedOffset()
        : offset >= rebuilding.beganOffset();
  }

  /**
   * Stops and discards the state. A command's failure is reported only once the rest of the log
   * turns out to have no skip for it.
   */
  void stopAt(Stop why) {
    discard();
    stop = why;
    readyOffset = why.step() == Step.COMMAND ? log.endOffset() : 0;
  }

  /** Begins the votes, snapshots and comparisons that are due. Returns the pause until the next. */
  long beginDue(LogStatus status, long nowNanos) {
    Stop shown = stop();
    boolean isBusy = nextOffset < log.endOffset();
    long pause = Long.MAX_VALUE;
    if (shown != null) {
      isBusy |= vote.confirm(shown.offset(), nowNanos);
    } else if (caughtUpState() != null && !writer.isSaving()) {
      isBusy |= vote.object(nowNanos);
      boolean isTurn = schedule.isTurn(status, nextOffset, nowNanos);
      writer.maybeBegin(isTurn, rebuilding != null, nowNanos);
      isBusy |= schedule.isDue(status);
      pause = comparison.work(status.role() == LogStatus.Role.LEADER, nowNanos);
    }
    return isBusy ? Math.min(pause, log.heartbeatNanos()) : pause;
  }

  /** The state's request-id table; null while there is no state. Any thread. */
  @Nullable RequestTable requests() {
    MachineState<S> present = state;
    return present == null ? null : present.requests();
  }

  /**
   * The state, once it has applied everything that this node knew at the restore; otherwise null.
   */
  @Nullable MachineState<S> caughtUpState() {
    return nextOffset >= readyOffset ? state : null;
  }

  /**
   * The state that callers may see, or null. This node may have confirmed an open skip vote before
   * its restore, so it serves nothing until its objection or the skip is in the log.
   */
  @Nullable MachineState<S> readyState() {
    return rebuilding != null || vote.isOpenBefore(readyOffset) ? null : caughtUpState();
  }

  @Nullable Stop stop() {
    return nextOffset >= readyOffset ? stop : null;
  }

  /** The first record that is not applied. */
  long nextOffset() {
    return stop == null ? nextOffset : stop.offset();
  }

  /** The first record that this feed may still read. */
  long neededOffset() {
    return nextOffset;
  }

  long commandsOffset() {
    return commandsOffset;
  }

  @Nullable String difference() {
    return comparison.difference();
  }
}
