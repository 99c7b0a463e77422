package io.raftlog.internal.machine;

import io.raftlog.ProducerFencedException;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.support.Completions;
import io.raftlog.internal.support.Futures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes this node's snapshots. A background job first appends a {@link Signal.Kind#BEGIN} signal.
 * When the apply thread reaches that signal, it passes the state to the job, and applies nothing
 * until the job has ended. Used only by the apply thread.
 */
final class SnapshotWriter {
  /**
   * The time, in election timeouts, for which a node leaves snapshots to the other nodes after its
   * own snapshot has failed.
   */
  private static final int PAUSE_TIMEOUTS = 30;

  /**
   * The initial time, in election timeouts, for which a save may write nothing before it counts as
   * hung. The limit grows if a save turns out to need longer.
   */
  private static final int QUIET_TIMEOUTS = 20;

  private record Frozen(MachineState<?> state, long offset) {}

  /** A failure that this or another node reported for the snapshot at {@code offset}. */
  private record Problem(long offset, String text, boolean wasThrown) {}

  /**
   * One attempt to write a snapshot. The background thread uses only the final fields and {@link
   * #output}.
   */
  private final class Job {
    final long nonce = log.ports.nonce();
    final CompletableFuture<Frozen> frozen = new CompletableFuture<>();
    final List<CompletableFuture<Long>> calls = List.copyOf(requests);
    final CompletableFuture<Long> result;
    volatile @Nullable SnapshotOutput output;

    /**
     * The number of written bytes that the apply thread last saw, and the time at which it saw that
     * number change.
     */
    long writtenBytes;

    long writtenNanos;
    boolean hangs;

    Job(boolean isRebuilt) {
      Problem last = currentProblem();
      boolean needsTrial = last != null && last.wasThrown();
      result = log.inBackground(() -> write(needsTrial, isRebuilt));
    }

    private long write(boolean needsTrial, boolean isRebuilt) throws IOException {
      SnapshotLease lease = new SnapshotLease(log);
      log.await(lease.append(new Signal(Signal.Kind.BEGIN, nonce)));
      Frozen frozen = log.await(this.frozen);
      if (needsTrial) {
        // The last attempt threw, so first do a dry run that discards its output. The parts of
        // failed attempts cannot be trimmed until a snapshot succeeds, so they must not accumulate
        // in the log.
        save(frozen, new SnapshotOutput(log, part -> CompletableFuture.completedFuture(true)));
      }
      long bytes = save(frozen, new SnapshotOutput(log, lease::append));
      if (isRebuilt) {
        log.await(lease.append(new Signal(Signal.Kind.RELOAD, frozen.offset())));
      }
      lease.commit(frozen.offset());
      log.info("has written a snapshot: offset=%s bytes=%s".formatted(frozen.offset(), bytes));
      return frozen.offset();
    }

    private long save(Frozen from, SnapshotOutput to) throws IOException {
      output = to;
      return to.save(from.state());
    }
  }

  private final MachineLog log;
  private final SignalSender signals;
  private final Completions completions;

  /** Calls that wait for the next snapshot. */
  private final List<CompletableFuture<Long>> requests = new ArrayList<>();

  private @Nullable Job job;
  private @Nullable Problem problem;
  private long signalledNanos;
  private long pausedUntilNanos;
  private long longestQuietNanos;

  SnapshotWriter(MachineLog log, SignalSender signals, Completions completions) {
    this.log = log;
    this.signals = signals;
    this.completions = completions;
    this.pausedUntilNanos = log.ports.nowNanos();
    this.longestQuietNanos = QUIET_TIMEOUTS * log.electionNanos();
  }

  void request(CompletableFuture<Long> call) {
    requests.add(call);
  }

  /** Whether no snapshot is in progress or requested. */
  boolean isIdle() {
    return job == null && requests.isEmpty();
  }

  /** Whether the background thread is saving the state, so that no record may be applied. */
  boolean isSaving() {
    return job != null && job.frozen.isDone();
  }

  /**
   * Begins a snapshot if one was requested, or if it is this node's turn. If {@code isRebuilt} is
   * true, the snapshot is followed by a RELOAD signal, which makes all nodes load it.
   */
  void maybeBegin(boolean isTurn, boolean isRebuilt, long nowNanos) {
    if (job == null && (!requests.isEmpty() || (isTurn && nowNanos - pausedUntilNanos >= 0))) {
      job = new Job(isRebuilt);
      requests.clear();
      signalledNanos = nowNanos;
    }
  }

  void onBegin(long nonce, MachineState<?> state, long offset) {
    if (job != null && job.nonce == nonce) {
      job.writtenNanos = log.ports.nowNanos();
      job.frozen.complete(new Frozen(state, offset));
    }
  }

  /** Remembers a failed or hung save that any node has reported in the log. */
  void onSignal(Signal signal) {
    if (signal.kind() == Signal.Kind.SAVE_FAILED) {
      problem = new Problem(signal.number(), signal.text(), true);
    } else if (signal.kind() == Signal.Kind.SAVE_HANGS) {
      problem = hang(signal.number(), signal.text());
    }
  }

  private static Problem hang(long offset, String node) {
    return new Problem(
        offset,
        "save hangs on node %s; restart that node if the problem persists".formatted(node),
        false);
  }

  private @Nullable Problem currentProblem() {
    return problem != null && problem.offset() > log.snapshotOffset() ? problem : null;
  }

  /**
   * Describes why the last snapshot attempt failed. Returns null if it did not fail, or if a later
   * snapshot has been committed.
   */
  @Nullable String problem() {
    Problem shown = job != null && job.hangs ? hang(0, log.self().value()) : currentProblem();
    return shown == null ? null : shown.text();
  }

  void work(long nowNanos) {
    if (job == null) {
      return;
    }
    watch(job, nowNanos);
    if (job.result.isDone()) {
      finish(job, nowNanos);
      job = null;
    } else if (!job.hangs && nowNanos - signalledNanos >= log.electionNanos() && signals.isIdle()) {
      signalledNanos = nowNanos;
      signals.send(new Signal(Signal.Kind.SAVING, 0));
    }
  }

  /**
   * Detects a save that has written nothing for too long, and reports it in the log so that another
   * node takes over.
   */
  private void watch(Job saving, long nowNanos) {
    SnapshotOutput output = saving.output;
    if (output == null) {
      return;
    }
    long written = output.writtenBytes();
    long quietNanos = nowNanos - saving.writtenNanos;
    if (written != saving.writtenBytes || saving.result.isDone()) {
      // Raise the time limit to twice the longest pause seen. Otherwise nodes whose saves are
      // merely slow would keep interrupting each other's snapshots, and none would finish.
      longestQuietNanos = Math.max(longestQuietNanos, 2 * quietNanos);
      saving.writtenBytes = written;
      saving.writtenNanos = nowNanos;
      saving.hangs = false;
    } else if (!saving.hangs && quietNanos >= longestQuietNanos) {
      saving.hangs = true;
      log.warn(
          "has made no progress in save() for %s; another node will write the snapshot"
              .formatted(Duration.ofNanos(quietNanos)),
          null);
      signals.send(
          Signal.ofText(
              Signal.Kind.SAVE_HANGS,
              ModuleWaits.join(saving.frozen).offset(),
              log.self().value()));
    }
  }

  private void finish(Job done, long nowNanos) {
    Throwable failure = Futures.failureOf(done.result);
    if (failure == null) {
      done.calls.forEach(call -> completions.complete(call, ModuleWaits.join(done.result)));
      return;
    }
    if (failure instanceof ProducerFencedException) {
      log.info("leaves the snapshot to another node");
      pausedUntilNanos = nowNanos + log.electionNanos();
    } else {
      log.warn(
          "could not write a snapshot; the log is not trimmed until a node writes one", failure);
      pausedUntilNanos = nowNanos + PAUSE_TIMEOUTS * log.electionNanos();
      report(done, "node %s could not write a snapshot: %s".formatted(log.self(), failure));
    }
    done.calls.forEach(call -> completions.add(() -> call.completeExceptionally(failure)));
  }

  private void report(Job failed, String text) {
    if (failed.frozen.isDone()) {
      Signal signal =
          Signal.ofText(Signal.Kind.SAVE_FAILED, ModuleWaits.join(failed.frozen).offset(), text);
      onSignal(signal);
      signals.send(signal);
    } else {
      problem = new Problem(log.snapshotOffset() + 1, text, false);
    }
  }

  /**
   * Abandons the snapshot in progress, because the state is being discarded. Calls that waited for
   * this snapshot now wait for the next snapshot.
   */
  void abandon() {
    if (job != null) {
      job.frozen.completeExceptionally(new IllegalStateException("the state was discarded"));
      requests.addAll(job.calls);
      job = null;
    }
  }

  void failCalls(RuntimeException cause) {
    requests.forEach(call -> completions.fail(call, cause));
    requests.clear();
  }
}
