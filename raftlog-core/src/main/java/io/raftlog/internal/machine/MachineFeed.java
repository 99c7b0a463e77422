package io.raftlog.internal.machine;

import io.raftlog.LogRecord;
import io.raftlog.LogStatus;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import io.raftlog.internal.log.LogEntry;
import io.raftlog.internal.port.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log into the state: restores it, applies records, and stops at a failure. A stopped
 * feed reads on without a state, to find the skip that lets it continue. Owned by the machine's
 * thread.
 */
final class MachineFeed<S extends StateMachine> {
  /** Bytes of entries after which a round ends, so that answers leave and queries are asked. */
  private static final int ROUND_BYTES = 32 << 10;

  /** Why the state was discarded, and whether skipping the record at the offset would help. */
  record Failure(long offset, Throwable cause, boolean isOfCommand) {}

  private final MachineLog log;
  private final Supplier<S> factory;
  private final StateOptions options;
  private final Submissions submissions;
  private final SignalSender signals;
  private final SnapshotWriter writer;
  private final Skips skips;

  /** After {@link #restore}, exactly one of these three is set. */
  private @Nullable CompletableFuture<Restore.Restored<S>> restoring;

  private @Nullable MachineState<S> state;
  private @Nullable Failure failure;

  private SnapshotSchedule schedule;
  private StateComparison comparison;
  private Progress progress;
  private @Nullable CompletableFuture<LogEntry> reading;
  private long nextOffset;

  /** Callers see a state or a failure only from this offset on: a later record may change it. */
  private long readyOffset;

  /** Whether another node wants to skip a command that this state has. */
  private boolean objects;

  MachineFeed(
      MachineLog log,
      Supplier<S> factory,
      StateOptions options,
      Submissions submissions,
      SignalSender signals,
      SnapshotWriter writer,
      Skips skips) {
    this.log = log;
    this.factory = factory;
    this.options = options;
    this.submissions = submissions;
    this.signals = signals;
    this.writer = writer;
    this.skips = skips;
    resetObservers();
  }

  private void resetObservers() {
    schedule = new SnapshotSchedule(log, options.snapshotBytes());
    comparison = new StateComparison(log, signals, options.compareInterval());
    progress = new Progress(log, "applies the commands after its snapshot: left=");
    objects = false;
  }

  /** Discards the state first, so that the heap never has two. */
  void restore() {
    discard();
    failure = null;
    nextOffset = 0;
    restoring = log.inBackground(new Restore<>(log, factory)::run);
  }

  void discard() {
    state = null;
    restoring = null;
    reading = null;
    writer.abandon();
  }

  /** Reads the records of one round. Returns whether more can be read at once. */
  boolean work() {
    if (restoring != null && restoring.isDone()) {
      begin(restoring);
    }
    for (long bytes = 0; bytes < ROUND_BYTES; ) {
      LogEntry entry = canRead() ? nextEntry() : null;
      if (entry == null) {
        return false;
      }
      submissions.collect();
      while (canRead() && entry.holds(nextOffset)) {
        take(entry, nextOffset++);
      }
      bytes += entry.length();
    }
    if (state != null && nextOffset < readyOffset) {
      progress.report(readyOffset - nextOffset);
    }
    return true;
  }

  private void begin(CompletableFuture<Restore.Restored<S>> done) {
    restoring = null;
    Throwable thrown = Futures.failureOf(done);
    if (thrown != null) {
      stop(new Failure(Math.max(0, log.snapshotOffset()), thrown, false));
      return;
    }
    state = done.join().state();
    nextOffset = done.join().offset();
    readyOffset = log.endOffset();
    resetObservers();
  }

  private boolean canRead() {
    return state == null ? failure != null && failure.isOfCommand() : !writer.isSaving();
  }

  /** The entry with the next record, or null if that is not at hand. */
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
      log.info("is behind the log's beginning, and continues from the newest snapshot");
      restore();
    }
    // Any other failure passes, or has stopped the replica.
    return thrown == null ? read.join() : null;
  }

  private void take(LogEntry entry, long offset) {
    boolean isOfCommand = false;
    try {
      if (state != null) {
        state.advanceTo(entry.header());
      }
      if (entry.isInternal(offset)) {
        onSignal(Signal.decode(entry.record(offset)), offset);
      } else if (state != null) {
        isOfCommand = true;
        LogRecord command = entry.record(offset);
        submissions.applied(
            command, state.apply(command, entry.header().logTimeNanos(), skips.has(offset)));
        schedule.count(command.payload().remaining());
        comparison.onCommand();
      }
    } catch (Throwable e) {
      state = null; // first: it may have filled the heap
      stop(new Failure(offset, e, isOfCommand));
    }
  }

  private void onSignal(Signal signal, long offset) {
    if (signal.kind() == Signal.Kind.SKIP && skips.add(signal.number())) {
      log.warn("skips the command at offset " + signal.number() + ", and rebuilds its state", null);
      restore();
    }
    if (state == null) {
      return;
    }
    schedule.onSignal(signal, offset);
    switch (signal.kind()) {
      case BEGIN -> {
        objects = false;
        writer.onBegin(signal.number(), state, offset);
      }
      case SKIP_INTENT -> objects = !skips.has(signal.number());
      case COMPARE -> {
        if (offset >= readyOffset) {
          comparison.onCompare(offset, state);
        }
      }
      case CHECKSUM -> comparison.onChecksum(signal);
      case TICK, PART, END, SAVING, SKIP -> {}
    }
  }

  /**
   * Discards the state. A command's failure shows when the log turns out to have no skip for it.
   */
  void stop(Failure why) {
    discard();
    failure = why;
    readyOffset = why.isOfCommand() ? log.endOffset() : 0;
  }

  /** Begins the snapshots and comparisons that are due. Needs a {@link #readyState}. */
  void beginDue(LogStatus status, long nowNanos) {
    if (objects) {
      objects = false;
      writer.request(new CompletableFuture<>()); // takes the lease that the skip needs
    }
    writer.maybeBegin(schedule.isTurn(status, nextOffset, nowNanos), nowNanos);
    comparison.work(status.role() == LogStatus.Role.LEADER, nowNanos);
  }

  /** The state, once it has all that this node knew when it was restored. */
  @Nullable MachineState<S> readyState() {
    return nextOffset >= readyOffset ? state : null;
  }

  @Nullable Failure failure() {
    return nextOffset >= readyOffset ? failure : null;
  }

  /** The first record that is not applied. */
  long nextOffset() {
    return failure == null ? nextOffset : failure.offset();
  }

  /** The first record that this feed may still read. */
  long neededOffset() {
    return failure == null || failure.isOfCommand() ? nextOffset : Long.MAX_VALUE;
  }

  @Nullable String difference() {
    return comparison.difference();
  }
}
