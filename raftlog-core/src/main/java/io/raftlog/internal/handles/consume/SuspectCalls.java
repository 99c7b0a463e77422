package io.raftlog.internal.handles.consume;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keeps the suspect records of an instance apart, so that a crash is blamed on the right one. A
 * record that has already been in a crash waits for any other such record, unless that call hangs.
 * Other suspect records run concurrently, but take turns with it. Any thread, under a lock.
 */
final class SuspectCalls {
  /** After this time, a slow call holds up only the records that have been in a crash. */
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Turn(boolean hasCrashed, long sinceNanos) {}

  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Slice, Turn> running = new ConcurrentHashMap<>();

  boolean tryBegin(Slice slice, boolean hasCrashed, long nowNanos) {
    lock.lock();
    try {
      for (Turn other : running.values()) {
        long turnNanos = hasCrashed && other.hasCrashed ? Stalls.HUNG_NANOS : TURN_NANOS;
        if ((hasCrashed || other.hasCrashed) && nowNanos - other.sinceNanos < turnNanos) {
          return false;
        }
      }
      running.put(slice, new Turn(hasCrashed, nowNanos));
      return true;
    } finally {
      lock.unlock();
    }
  }

  boolean isRunning(Slice slice) {
    return running.containsKey(slice);
  }

  void end(Slice slice) {
    running.remove(slice);
  }
}
