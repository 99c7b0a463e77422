package io.raftlog.internal.events;

import io.raftlog.BackpressureException;
import io.raftlog.internal.support.TaskTimer;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a member's requests for one key one at a time, because the leader would reject all but one
 * of their concurrent attempts. This only saves attempts; deduplication does not depend on it.
 * {@link PendingCalls} limits the number of waiting requests and their time. Thread-safe.
 */
final class RequestQueues {
  private final KeyTurns<String> turns = new KeyTurns<>();
  private final TaskTimer timer;
  private final String label;

  RequestQueues(TaskTimer timer, String label) {
    this.timer = timer;
    this.label = label;
  }

  /**
   * Runs a request's first step when the request has its key's turn.
   *
   * @param caller completes when the caller stops waiting, which fails a request that is still
   *     queued
   */
  void enqueue(String key, EventCall<?> call, CompletableFuture<?> caller, Runnable firstStep) {
    KeyTurns.Turn<String> turn = new KeyTurns.Turn<>(key);
    call.waitsForTurn = true;
    turns.enter(turn);
    var unused =
        call.result.whenComplete(
            (outcome, thrown) ->
                turns.leave(turn, caller.isDone() || timer.nowNanos() - call.deadlineNanos >= 0));
    call.after(
        turn.started,
        hasStarted -> {
          call.waitsForTurn = false;
          firstStep.run();
        });
    var unusedToo =
        caller.whenComplete(
            (value, thrown) -> {
              if (!turn.started.isDone()) {
                call.fail(
                    new BackpressureException(
                        "%s dropped a request, because its caller stopped waiting while earlier requests with its record key were pending; retry later"
                            .formatted(label)));
              }
            });
  }
}
