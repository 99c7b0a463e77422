package io.raftlog.internal.machine;

import io.raftlog.BackpressureException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.port.Completions;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Hands calls to the machine's thread, and limits how many are unfinished. Any thread. */
final class Mailbox {
  private record Call(CompletableFuture<?> future, Runnable task) {}

  /** Most calls of one round: other threads add more all the time. */
  private static final int MAX_CALLS_OF_A_ROUND = 1_024;

  private final MachineLog log;
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  Mailbox(MachineLog log) {
    this.log = log;
  }

  /** The future of a new call; it has failed if too many wait. */
  <T> CompletableFuture<T> newCall() {
    if (unfinished.incrementAndGet() > log.config.maxWaitingReads()) {
      unfinished.decrementAndGet();
      return CompletableFuture.failedFuture(
          new BackpressureException(
              log.message(
                  log.config.maxWaitingReads()
                      + " calls wait for the state machine already; retry when some are done")));
    }
    CompletableFuture<T> future = new CompletableFuture<>();
    var unused = future.whenComplete((value, thrown) -> unfinished.decrementAndGet());
    return future;
  }

  /** Runs a call's task on the machine's thread, or fails the call if the machine is closed. */
  void post(CompletableFuture<?> future, Runnable task) {
    if (future.isDone()) {
      return;
    }
    Call call = new Call(future, task);
    calls.add(call);
    RaftLogException closed = log.closed();
    if (closed != null && calls.remove(call)) {
      future.completeExceptionally(closed);
    }
    log.ports.wakeUp();
  }

  /** Runs the tasks of one round. Machine's thread. */
  void run() {
    for (int i = 0; i < MAX_CALLS_OF_A_ROUND; i++) {
      Call call = calls.poll();
      if (call == null) {
        return;
      }
      call.task().run();
    }
    log.ports.wakeUp();
  }

  /** Fails the queued calls. Machine's thread. */
  void failAll(Completions completions, RaftLogException cause) {
    for (Call call = calls.poll(); call != null; call = calls.poll()) {
      completions.fail(call.future(), cause);
    }
  }
}
