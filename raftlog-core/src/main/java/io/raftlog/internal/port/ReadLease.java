package io.raftlog.internal.port;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The share of one read in a {@link ReadBudget}. Any thread. */
public final class ReadLease {
  private final AtomicReference<@Nullable Runnable> giveBack = new AtomicReference<>();
  private volatile boolean isReleased;

  /** Called once at most. The lease may be released already: its reader may end during the read. */
  void onRelease(Runnable task) {
    giveBack.set(task);
    if (isReleased) {
      release();
    }
  }

  /** Gives back what the read holds, or will hold. Idempotent. */
  public void release() {
    isReleased = true;
    Runnable task = giveBack.getAndSet(null);
    if (task != null) {
      task.run();
    }
  }
}
