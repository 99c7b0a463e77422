package io.raftlog.internal.machine;

import io.raftlog.ProducerFencedException;
import io.raftlog.internal.port.Completions;
import io.raftlog.internal.port.Futures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes this node's snapshots. A background job appends a begin mark. When the machine's thread
 * reaches the mark, it hands over the state, and applies nothing until the job has ended. Owned by
 * the machine's thread.
 */
final class SnapshotWriter {
  /** Election timeouts for which a node leaves snapshots to the others after its own has failed. */
  private static final int PAUSE_TIMEOUTS = 30;

  private record Frozen(MachineState<?> state, long offset) {}

  private record Job(
      long nonce,
      CompletableFuture<Frozen> frozen,
      CompletableFuture<Long> result,
      List<CompletableFuture<Long>> calls) {}

  private final MachineLog log;
  private final SignalSender signals;
  private final Completions completions;

  /** Calls that wait for the next snapshot. */
  private final List<CompletableFuture<Long>> calls = new ArrayList<>();

  private @Nullable Job job;
  private long signalledNanos;
  private long pausedUntilNanos;

  SnapshotWriter(MachineLog log, SignalSender signals, Completions completions) {
    this.log = log;
    this.signals = signals;
    this.completions = completions;
    this.pausedUntilNanos = log.ports.nowNanos();
  }

  void request(CompletableFuture<Long> call) {
    calls.add(call);
  }

  /** Whether the background thread has the state. */
  boolean isSaving() {
    return job != null && job.frozen().isDone();
  }

  /** Begins a snapshot if one was requested, or if it is this node's turn. */
  void maybeBegin(boolean isTurn, long nowNanos) {
    if (job == null && (!calls.isEmpty() || (isTurn && nowNanos - pausedUntilNanos >= 0))) {
      long nonce = log.ports.nonce();
      CompletableFuture<Frozen> frozen = new CompletableFuture<>();
      job =
          new Job(nonce, frozen, log.inBackground(() -> write(nonce, frozen)), List.copyOf(calls));
      calls.clear();
      signalledNanos = nowNanos;
    }
  }

  /** Runs on the background thread. */
  private long write(long nonce, CompletableFuture<Frozen> handedOver) throws IOException {
    SnapshotLease lease = new SnapshotLease(log);
    log.await(lease.append(new Signal(Signal.Kind.BEGIN, nonce)));
    Frozen frozen = log.await(handedOver);
    long bytes = new SnapshotOutput(log, lease).save(frozen.state());
    lease.commit(frozen.offset());
    log.info("has written a snapshot: offset=" + frozen.offset() + " bytes=" + bytes);
    return frozen.offset();
  }

  void onBegin(long nonce, MachineState<?> state, long offset) {
    if (job != null && job.nonce() == nonce) {
      job.frozen().complete(new Frozen(state, offset));
    }
  }

  void work(long nowNanos) {
    if (job == null) {
      return;
    }
    if (job.result().isDone()) {
      finish(job, nowNanos);
      job = null;
    } else if (nowNanos - signalledNanos >= log.electionNanos() && signals.isIdle()) {
      signalledNanos = nowNanos;
      signals.send(new Signal(Signal.Kind.SAVING, 0));
    }
  }

  private void finish(Job done, long nowNanos) {
    Throwable failure = Futures.failureOf(done.result());
    if (failure == null) {
      done.calls().forEach(call -> completions.complete(call, done.result().join()));
      return;
    }
    if (failure instanceof ProducerFencedException) {
      log.info("leaves the snapshot to another node");
      pausedUntilNanos = nowNanos + log.electionNanos();
    } else {
      log.warn("could not write a snapshot; the log is not trimmed until a node can", failure);
      pausedUntilNanos = nowNanos + PAUSE_TIMEOUTS * log.electionNanos();
    }
    done.calls().forEach(call -> completions.add(() -> call.completeExceptionally(failure)));
  }

  /**
   * Gives up the snapshot under way, because the state is discarded. Its calls wait for the next
   * one.
   */
  void abandon() {
    if (job != null) {
      job.frozen().completeExceptionally(new IllegalStateException("the state was discarded"));
      calls.addAll(job.calls());
      job = null;
    }
  }

  void failCalls(RuntimeException cause) {
    calls.forEach(call -> completions.fail(call, cause));
    calls.clear();
  }
}
