package io.raftlog.internal.replica;

import io.raftlog.LogStatus;
import io.raftlog.internal.support.Callbacks;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The tasks that the loop runs when a replica's status changes. Any thread may add or remove tasks.
 */
public final class StatusListeners {
  private final List<Runnable> tasks = new CopyOnWriteArrayList<>();

  /** Whether two statuses differ in role, term, leader or readiness. */
  public static boolean isChange(LogStatus before, LogStatus after) {
    return before.role() != after.role()
        || before.term() != after.term()
        || !before.leader().equals(after.leader())
        || before.isReady() != after.isReady();
  }

  /** Adds a task, which must not block. */
  public void add(Runnable task) {
    tasks.add(task);
  }

  public void remove(Runnable task) {
    tasks.remove(task);
  }

  /** Runs the tasks if the status has changed. */
  public void published(LogStatus before, LogStatus after) {
    if (!tasks.isEmpty() && isChange(before, after)) {
      tasks.forEach(Callbacks::run);
    }
  }
}
