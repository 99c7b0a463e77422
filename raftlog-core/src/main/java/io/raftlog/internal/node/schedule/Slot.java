package io.raftlog.internal.node.schedule;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The handle through which one replica asks its node's loop to run it. The slot is created first,
 * because the replica's constructor needs it. Any thread may call it.
 */
public final class Slot {
  final AtomicBoolean isQueued = new AtomicBoolean();
  private final Scheduler scheduler;

  /** Null until the replica is recovered. */
  volatile @Nullable ScheduledLog log;

  /** Whether the slot was woken before its replica was added. Loop thread only. */
  boolean wasWokenEarly;

  Slot(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Makes the loop run the replica soon. */
  public void wakeUp() {
    if (enqueue()) {
      scheduler.wakeUp.run();
    }
  }

  /** Queues the replica for a round. Returns false if it is queued already. */
  boolean enqueue() {
    if (isQueued.getAndSet(true)) {
      return false;
    }
    try {
      scheduler.woken.add(this);
    } catch (OutOfMemoryError e) {
      isQueued.set(false);
      scheduler.hasLostWakeUp = true;
    }
    return true;
  }
}
