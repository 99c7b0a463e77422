package io.raftlog.internal.events;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ForkJoinTask;

/**
 * Queues an instance's concurrent decisions on a key. The locks only save attempts; safety comes
 * from the keys' versions. Thread-safe.
 */
final class KeyLocks {
  /** Set while a thread holds locks, of any instance. More locks could break the locking order. */
  private static final ThreadLocal<Boolean> HOLDS_LOCKS = new ThreadLocal<>();

  private record Name(String logId, String key) {}

  private final KeyTurns<Name> turns = new KeyTurns<>();

  /**
   * Locks keys in sorted order, so that two calls cannot deadlock.
   *
   * @return an action that releases the locks, which the calling thread must run
   */
  Runnable lock(String logId, List<String> keys, CallDeadline deadline)
      throws InterruptedException {
    if (HOLDS_LOCKS.get() != null) {
      if (ForkJoinTask.inForkJoinPool()) {
        // A decision that waits for a future runs the pool's queued tasks, so this call may be
        // unrelated to the call that holds the locks. Waiting for more locks could deadlock.
        return () -> {};
      }
      throw new IllegalStateException(
          "a decision must not call decide, because it may run several times; pass all keys to one call");
    }
    List<KeyTurns.Turn<Name>> used = new ArrayList<>(keys.size());
    HOLDS_LOCKS.set(true);
    try {
      for (String key : new TreeSet<>(keys)) {
        KeyTurns.Turn<Name> turn = new KeyTurns.Turn<>(new Name(logId, key));
        used.add(turn);
        turns.enter(turn);
        deadline.awaitTurn(turn.started);
      }
    } catch (Throwable e) {
      release(used, true);
      throw e;
    }
    return () -> release(used, deadline.remainingNanos() <= 0);
  }

  private void release(List<KeyTurns.Turn<Name>> used, boolean hasGivenUp) {
    HOLDS_LOCKS.remove();
    for (KeyTurns.Turn<Name> turn : used) {
      turns.leave(turn, hasGivenUp);
    }
  }
}
