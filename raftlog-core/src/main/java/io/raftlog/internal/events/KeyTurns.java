package io.raftlog.internal.events;

import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.support.TurnQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;

/**
 * Gives each key to one call at a time, in the order of a {@link TurnQueue}. A key uses memory only
 * while a call holds it or waits for it. Thread-safe.
 */
final class KeyTurns<K> {
  /** One call's place in the queue of a key. */
  static final class Turn<K> {
    /** Completes when the call holds the key. */
    final CompletableFuture<Boolean> started = new CompletableFuture<>();

    private final K key;

    Turn(K key) {
      this.key = key;
    }
  }

  private final ReentrantLock lock = new BargingLock();
  private final Map<K, TurnQueue<Turn<K>>> queues = new HashMap<>();

  /** Queues a call, which must {@link #leave} later, whether or not its turn has started. */
  void enter(Turn<K> turn) {
    update(turn, TurnQueue::add);
  }

  /** Releases the key, or the place in its queue. */
  void leave(Turn<K> turn, boolean hasGivenUp) {
    update(turn, hasGivenUp ? TurnQueue::abandon : TurnQueue::finish);
  }

  private void update(Turn<K> turn, BiConsumer<TurnQueue<Turn<K>>, Turn<K>> change) {
    Turn<K> next;
    lock.lock();
    try {
      TurnQueue<Turn<K>> queue = queues.computeIfAbsent(turn.key, key -> new TurnQueue<>(1));
      change.accept(queue, turn);
      next = queue.tryStart();
      if (queue.isEmpty()) {
        queues.remove(turn.key);
      }
    } finally {
      lock.unlock();
    }
    if (next != null) {
      next.started.complete(true);
    }
  }
}
