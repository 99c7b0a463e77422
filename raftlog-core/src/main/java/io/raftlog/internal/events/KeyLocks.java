package io.raftlog.internal.events;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Queues an instance's concurrent decisions on a key. The locks only save attempts; safety comes
 * from the keys' versions. A key has a lock only while a thread holds it or waits for it.
 * Thread-safe.
 */
final class KeyLocks {
  /** Set while a thread holds locks, of any instance. More locks could break the locking order. */
  private static final ThreadLocal<Boolean> HOLDS_LOCKS = new ThreadLocal<>();

  private record Name(String logId, String key) {}

  private record Entry(ReentrantLock lock, int users) {}

  private final Map<Name, Entry> entries = new ConcurrentHashMap<>();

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
    List<Name> used = new ArrayList<>(keys.size());
    HOLDS_LOCKS.set(true);
    try {
      for (String key : new TreeSet<>(keys)) {
        Name name = new Name(logId, key);
        ReentrantLock lock = entries.merge(name, newEntry(), KeyLocks::withAnotherUser).lock();
        used.add(name);
        if (!lock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
          throw deadline.busy();
        }
      }
    } catch (Throwable e) {
      release(used);
      throw e;
    }
    return () -> release(used);
  }

  private static Entry newEntry() {
    return new Entry(new ReentrantLock(true), 1);
  }

  private static Entry withAnotherUser(Entry current, Entry added) {
    return new Entry(current.lock(), current.users() + added.users());
  }

  private void release(List<Name> used) {
    HOLDS_LOCKS.remove();
    for (Name name : used) {
      ReentrantLock lock = Objects.requireNonNull(entries.get(name)).lock();
      if (lock.isHeldByCurrentThread()) {
        lock.unlock();
      }
      entries.computeIfPresent(
          name, (same, entry) -> entry.users() == 1 ? null : new Entry(lock, entry.users() - 1));
    }
  }
}
