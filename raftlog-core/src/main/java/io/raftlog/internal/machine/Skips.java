package io.raftlog.internal.machine;

import io.raftlog.AppendResult;
import io.raftlog.ProducerFencedException;
import io.raftlog.internal.port.Completions;
import io.raftlog.internal.port.Futures;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Knows the skipped commands, and agrees on further ones. Owned by the machine's thread.
 *
 * <p>A skip is appended under the {@link SnapshotLease}, and only if the newest snapshot is before
 * the command. So no snapshot between a command and its skip is ever committed, and every machine
 * that applies the command also reaches the skip.
 */
final class Skips {
  /** Election timeouts in which a node that has applied the command can take the lease away. */
  private static final int OBJECTION_TIMEOUTS = 4;

  private record Call(long offset, CompletableFuture<Void> future, CompletableFuture<?> job) {}

  private final MachineLog log;
  private final Completions completions;
  private final Set<Long> offsets = new HashSet<>();
  private final List<Call> calls = new ArrayList<>();

  Skips(MachineLog log, Completions completions) {
    this.log = log;
    this.completions = completions;
  }

  boolean has(long offset) {
    return !offsets.isEmpty() && offsets.contains(offset);
  }

  /** Notes a skip in the log, and returns whether it is new. */
  boolean add(long offset) {
    return offsets.add(offset);
  }

  /** Handles a call of {@link Replicated#skip}. */
  void request(long offset, boolean hasStoppedThere, CompletableFuture<Void> future) {
    if (has(offset)) {
      calls.add(new Call(offset, future, future));
    } else if (hasStoppedThere) {
      CompletableFuture<?> job =
          calls.stream()
              .filter(call -> call.offset() == offset)
              .<CompletableFuture<?>>map(Call::job)
              .findFirst()
              .orElseGet(() -> log.inBackground(() -> agree(offset)));
      calls.add(new Call(offset, future, job));
    } else {
      completions.fail(
          future,
          new IllegalStateException(
              log.message(
                  "only the command that has stopped this node's state machine can be skipped, and offset "
                      + offset
                      + " is not that")));
    }
  }

  /** Runs on the background thread. */
  private AppendResult agree(long offset) {
    try {
      SnapshotLease lease = new SnapshotLease(log);
      if (lease.snapshotOffset() > offset) {
        throw objection(offset);
      }
      log.await(lease.append(new Signal(Signal.Kind.SKIP_INTENT, offset)));
      log.ports.sleep(OBJECTION_TIMEOUTS * log.electionNanos());
      return log.await(lease.append(new Signal(Signal.Kind.SKIP, offset)));
    } catch (ProducerFencedException e) {
      throw objection(offset);
    }
  }

  private IllegalStateException objection(long offset) {
    return new IllegalStateException(
        log.message(
            "another node has applied the command at offset "
                + offset
                + ", or is skipping it. If this state machine stays stopped, start it again: it continues from the other node's snapshot"));
  }

  /** Completes the calls that are decided. */
  void work(MachineFeed.@Nullable Failure stop) {
    calls.removeIf(call -> settle(call, stop != null && stop.offset() == call.offset()));
  }

  private boolean settle(Call call, boolean isStoppedThere) {
    // A machine that continues from a later snapshot never reads the skip.
    boolean isAgreed = call.job().isDone() && !call.job().isCompletedExceptionally();
    if (has(call.offset()) || (isAgreed && !isStoppedThere)) {
      completions.add(() -> call.future().complete(null));
      return true;
    }
    Throwable failure = Futures.failureOf(call.job());
    if (failure != null) {
      completions.add(() -> call.future().completeExceptionally(failure));
    }
    return failure != null;
  }

  void failCalls(RuntimeException cause) {
    calls.forEach(call -> completions.fail(call.future(), cause));
    calls.clear();
  }
}
