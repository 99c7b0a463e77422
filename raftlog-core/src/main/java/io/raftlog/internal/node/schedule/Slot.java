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

  /** The log to run, or null until its replica has been recovered and added to the scheduler. */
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

  /** Queues the replica for the loop's next iteration. Returns false if it is queued already. */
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
