package io.raftlog.internal.machine;

import io.raftlog.ProducerFencedException;
import io.raftlog.internal.support.Completions;
import io.raftlog.internal.support.Futures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes this node's snapshots. A background job appends a begin mark. When the state machine's
 * thread reaches the mark, it hands over the state, and applies nothing until the job has ended.
 * Owned by the state machine's thread.
 */
final class SnapshotWriter {
  /**
   * Election timeouts for which a node leaves snapshots to the others after its own snapshot has
   * failed.
   */
  private static final int PAUSE_TIMEOUTS = 30;

  /**
   * Election timeouts for which a save may write nothing before it counts as hung. The limit grows
   * if a save turns out to need longer.
   */
  private static final int QUIET_TIMEOUTS = 20;

  private record Frozen(MachineState<?> state, long offset) {}

  /** What went wrong with the snapshot at an offset, on any node. */
  private record Problem(long offset, String text, boolean wasThrown) {}

  /** One attempt. Its background thread uses the final fields and {@link #output}. */
  private final class Job {
    final long nonce = log.ports.nonce();
    final CompletableFuture<Frozen> frozen = new CompletableFuture<>();
    final List<CompletableFuture<Long>> calls = List.copyOf(requests);
    final CompletableFuture<Long> result;
    volatile @Nullable SnapshotOutput output;

    /** The last progress that the state machine's thread saw, and when. */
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
        // Do a dry run first. No trim frees the parts of failed attempts, so they must not
        // accumulate.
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

  /** Whether the background thread has the state. */
  boolean isSaving() {
    return job != null && job.frozen.isDone();
  }

  /**
   * Begins a snapshot if one was requested, or if it is this node's turn. All nodes load the
   * snapshot of a rebuilt state.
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

  /** Records the problems that the writers of all nodes report. */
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

  /** Why the last snapshot was not written; null once a later one is committed. */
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

  /** Lets another node take over when the save writes nothing. */
  private void watch(Job saving, long nowNanos) {
    SnapshotOutput output = saving.output;
    if (output == null) {
      return;
    }
    long written = output.writtenBytes();
    long quietNanos = nowNanos - saving.writtenNanos;
    if (written != saving.writtenBytes || saving.result.isDone()) {
      // Raise the limit, or nodes whose saves are merely slow would take the lease from each other
      // forever.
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
          Signal.ofText(Signal.Kind.SAVE_HANGS, saving.frozen.join().offset(), log.self().value()));
    }
  }

  private void finish(Job done, long nowNanos) {
    Throwable failure = Futures.failureOf(done.result);
    if (failure == null) {
      done.calls.forEach(call -> completions.complete(call, done.result.join()));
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
      Signal signal = Signal.ofText(Signal.Kind.SAVE_FAILED, failed.frozen.join().offset(), text);
      onSignal(signal);
      signals.send(signal);
    } else {
      problem = new Problem(log.snapshotOffset() + 1, text, false);
    }
  }

  /**
   * Abandons the snapshot in progress, because the state is discarded. Its calls wait for the next
   * one.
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
