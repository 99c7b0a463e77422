package io.raftlog.internal.consumer.failures;

import io.raftlog.internal.consumer.call.Timings;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Lets a record that was being handled during a crash run alone on its instance, so that it is not
 * blamed for a crash that another record causes. Other deliveries stop early and wait for that
 * record. Neither the record nor the other deliveries wait longer than {@link
 * Timings#EXCLUSIVE_TURN_NANOS} for a slow handler call. Thread-safe.
 */
public final class SuspectCalls {

  private record Turn(Object slice, long sinceNanos) {}

  private final ReentrantLock lock = new ReentrantLock();

  /** When each running delivery began. */
  private final Map<Object, Long> running = new HashMap<>();

  /**
   * The slice whose record must run alone, or null. The record is either being handled, or waiting
   * for the other handler calls to end.
   */
  private volatile @Nullable Turn exclusive;

  public boolean tryBegin(Object slice, boolean hasCrashed, long nowNanos) {
    lock.lock();
    try {
      boolean mayBegin = hasCrashed ? tryExclude(slice, nowNanos) : !mustYield(nowNanos);
      if (mayBegin) {
        running.put(slice, nowNanos);
      }
      return mayBegin;
    } finally {
      lock.unlock();
    }
  }

  private boolean tryExclude(Object slice, long nowNanos) {
    Turn other = exclusive;
    if (other != null
        && !other.slice.equals(slice)
        && nowNanos - other.sinceNanos < Timings.HUNG_NANOS) {
      return false;
    }
    exclusive = new Turn(slice, nowNanos);
    return running.values().stream()
        .allMatch(sinceNanos -> nowNanos - sinceNanos >= Timings.EXCLUSIVE_TURN_NANOS);
  }

  /**
   * Whether an ordinary delivery must start no further handler call, because a record that is
   * suspected of a crash is running alone, or is waiting for its turn.
   */
  public boolean mustYield(long nowNanos) {
    Turn turn = exclusive;
    return turn != null && nowNanos - turn.sinceNanos < Timings.EXCLUSIVE_TURN_NANOS;
  }

  public void end(Object slice) {
    lock.lock();
    try {
      running.remove(slice);
      Turn turn = exclusive;
      if (turn != null && turn.slice.equals(slice)) {
        exclusive = null;
      }
    } finally {
      lock.unlock();
    }
  }
}
