package io.raftlog.internal.events;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs a member's requests for one key one at a time, because the leader would reject all but one
 * of their concurrent attempts. This only saves attempts; deduplication does not depend on it.
 * {@link PendingCalls} limits the number of waiting requests and their time. Thread-safe.
 */
final class RequestQueues {
  /** The newest pending request of each key. */
  private final Map<String, EventCall<?>> newest = new ConcurrentHashMap<>();

  /** Runs a request's first step when the key's previous request has ended. */
  void enqueue(String key, EventCall<?> call, Runnable firstStep) {
    EventCall<?> previous = newest.put(key, call);
    var unused = call.result.whenComplete((outcome, thrown) -> newest.remove(key, call));
    if (previous == null) {
      firstStep.run();
      return;
    }
    call.waitsForTurn = true;
    call.after(
        previous.result.handle((outcome, thrown) -> true),
        hasEnded -> {
          call.waitsForTurn = false;
          firstStep.run();
        });
  }
}
