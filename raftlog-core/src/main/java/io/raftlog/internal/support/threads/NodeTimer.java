package io.raftlog.internal.support.threads;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.IsolatedThreads;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.TaskTimer;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs short tasks after a delay, on a thread that ends with the node. {@link
 * java.util.concurrent.CompletableFuture#delayedExecutor} is not used, because its thread never
 * ends, and holds the class loader of the application that used it first. Thread-safe.
 *
 * <p>The thread and its periodic tasks survive a full heap. A {@code ScheduledThreadPoolExecutor}
 * would lose both, because it allocates memory to wait and cancels a task that throws.
 */
public final class NodeTimer implements TaskTimer {
  private static final Logger LOG = LoggerFactory.getLogger(NodeTimer.class);
  private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * The longest supported delay. Longer delays are reduced to it, so that deadlines do not
   * overflow.
   */
  private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 2;

  private enum Repeat {
    NEVER,
    IF_OUT_OF_MEMORY,
    ALWAYS
  }

  private final class Task {
    final Repeat repeat;
    final long delayNanos;

    /** Null once the task is cancelled. */
    volatile @Nullable Runnable action;

    long dueNanos;
    long sequence;
    boolean hasRun;

    Task(Runnable action, long delayNanos, Repeat repeat) {
      this.action = action;
      this.repeat = repeat;
      this.delayNanos = Math.max(0, Math.min(delayNanos, MAX_DELAY_NANOS));
      this.dueNanos = elapsedNanos() + this.delayNanos;
    }
  }

  private final long startNanos = System.nanoTime();
  private final Thread thread;
  private final Queue<Task> submitted = new ConcurrentLinkedQueue<>();

  /** The number of cancellations since the cancelled tasks were last removed. */
  private final AtomicInteger cancellations = new AtomicInteger();

  private volatile long sleepsUntilNanos;
  private volatile boolean isShutDown;

  // The tasks, ordered by due time. Only the timer's thread uses this field and the fields below.
  private final Queue<Task> scheduled =
      new PriorityQueue<>(
          Comparator.<Task>comparingLong(task -> task.dueNanos)
              .thenComparingLong(task -> task.sequence));
  private final RateLimit warnings = RateLimit.forWarnings();
  private long lastSequence;

  /**
   * The task that is about to be added to {@link #scheduled}. Keeping it here prevents its loss if
   * that queue runs out of memory while growing.
   */
  private @Nullable Task unscheduled;

  /**
   * Creates the timer and starts its thread immediately, because the timer is needed most when no
   * further thread can be started.
   */
  public NodeTimer(NodeId node) {
    thread = new IsolatedThreads().nonBlocking(this::run, "raftlog-" + node + "-timer");
    thread.start();
  }

  @Override
  public long nowNanos() {
    return System.nanoTime();
  }

  private long elapsedNanos() {
    return System.nanoTime() - startNanos;
  }

  /**
   * Runs a task once. After {@link #shutdown} it runs immediately, on the calling thread.
   *
   * @param task never blocks
   */
  @Override
  public void execute(Runnable task, long delayNanos) {
    if (!submit(new Task(task, delayNanos, Repeat.NEVER))) {
      task.run();
    }
  }

  @Override
  public void executeWithRetry(Runnable task, long delayNanos) {
    if (!submit(new Task(task, delayNanos, Repeat.IF_OUT_OF_MEMORY))) {
      task.run();
    }
  }

  /**
   * Runs a task periodically until {@link #shutdown}, even if it throws.
   *
   * @param task never blocks
   * @return an action that cancels the task
   */
  @Override
  public Runnable repeat(Runnable task, long intervalNanos) {
    Task periodic = new Task(task, intervalNanos, Repeat.ALWAYS);
    Runnable cancel =
        () -> {
          periodic.action = null;
          cancellations.incrementAndGet();
        };
    return submit(periodic) ? cancel : () -> {};
  }

  /**
   * Passes a task to the timer's thread. Returns false if the timer is shut down and will not run
   * the task.
   */
  private boolean submit(Task task) {
    if (isShutDown) {
      return false;
    }
    long dueNanos = task.dueNanos;
    submitted.add(task);
    if (dueNanos < sleepsUntilNanos) {
      LockSupport.unpark(thread);
    }
    return !(isShutDown && submitted.remove(task));
  }

  private void run() {
    boolean isRunning = true;
    while (isRunning) {
      try {
        isRunning = step();
      } catch (Throwable e) {
        // Memory ran out while queuing a task or logging a failure. Back off, and try again.
        LockSupport.parkNanos(this, BACKOFF_NANOS);
      }
    }
  }

  /** Runs the next task or waits for it. Returns false when the thread should end. */
  private boolean step() {
    // Read the flag before draining the queue, so that no task that was accepted before the
    // shutdown is missed.
    boolean isEnding = isShutDown;
    scheduleSubmitted();
    if (cancellations.get() > scheduled.size() / 2) {
      // A cancelled task would otherwise stay until it is due, which can take days.
      cancellations.set(0);
      scheduled.removeIf(task -> task.action == null);
    }
    Task next = scheduled.peek();
    if (next == null && isEnding) {
      return false;
    }
    // Clear the interrupt flag, which would make every park return immediately.
    Thread.interrupted();
    if (next != null && isEnding && next.repeat == Repeat.ALWAYS) {
      scheduled.remove();
    } else if (next != null && ((isEnding && !next.hasRun) || next.dueNanos <= elapsedNanos())) {
      runTask(scheduled.remove());
    } else {
      sleepsUntilNanos = next == null ? Long.MAX_VALUE : next.dueNanos;
      if (submitted.isEmpty()) {
        LockSupport.parkNanos(this, sleepsUntilNanos - elapsedNanos());
      }
    }
    return true;
  }

  private void scheduleSubmitted() {
    do {
      if (unscheduled != null) {
        unscheduled.sequence = ++lastSequence;
        scheduled.add(unscheduled);
        unscheduled = null;
      }
      unscheduled = submitted.poll();
    } while (unscheduled != null);
  }

  private void runTask(Task task) {
    Runnable action = task.action;
    if (action == null) {
      return;
    }
    task.hasRun = true;
    boolean runsAgain = task.repeat == Repeat.ALWAYS;
    try {
      action.run();
    } catch (OutOfMemoryError e) {
      runsAgain = task.repeat != Repeat.NEVER;
      warn(e);
    } catch (Throwable e) {
      warn(e);
    } finally {
      if (runsAgain) {
        task.dueNanos = elapsedNanos() + task.delayNanos;
        unscheduled = task;
      }
    }
  }

  private void warn(Throwable cause) {
    if (!isShutDown && warnings.isDue(System.nanoTime())) {
      LOG.warn("thread={} a scheduled task failed", thread.getName(), cause);
    }
  }

  public Thread thread() {
    return thread;
  }

  /** Cancels the periodic tasks, runs the other tasks without their delay, and ends the thread. */
  public void shutdown() {
    isShutDown = true;
    LockSupport.unpark(thread);
  }
}
