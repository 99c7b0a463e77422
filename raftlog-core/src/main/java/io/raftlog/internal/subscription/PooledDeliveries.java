package io.raftlog.internal.subscription;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.IsolatedPool;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.TaskTimer;
import io.raftlog.internal.support.threads.NodeThreads;
import io.raftlog.internal.support.threads.NodeTimer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * Calls a node's subscribers, each on a thread of its own. The number of threads is bounded;
 * further tasks wait in a queue. A subscription has one task here at most, which bounds the queue.
 * Thread-safe.
 *
 * <p>Only one thread is woken at a time, and it wakes the next before it runs its own task. A
 * thread that finishes meanwhile takes a queued task, so a burst of short tasks needs few wake-ups.
 */
public final class PooledDeliveries implements DeliveryThreads {
  private static final Logger LOG = LoggerFactory.getLogger(PooledDeliveries.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final NodeId node;
  private final int maxRunning;
  private final Shortage shortage;
  private final NodeTimer timer;
  private final ThreadPoolExecutor pool;
  private final AtomicBoolean lacksThreads = new AtomicBoolean();
  private final ReentrantLock lock = new ReentrantLock();

  private final Runnable worker = this::work;
  private final Runnable starter = this::maybeStart;

  /** The tasks that have no thread yet, in order. Changed under the lock. */
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  /** The number of threads that are running tasks or being started. Guarded by the lock. */
  private int running;

  /** Whether a thread is being started, and has not looked for a task yet. Guarded by the lock. */
  private boolean isStarting;

  /** Whether {@code maxRunning} threads are running tasks. Changed under the lock. */
  private volatile boolean isFull;

  /**
   * Creates a pool that starts threads on demand. Its queue is a SynchronousQueue, since a timed
   * poll of a LinkedTransferQueue may spin forever on JDK 17 (JDK-8301341).
   */
  public PooledDeliveries(NodeId node, int maxRunning, NodeTimer timer, ThreadFactory threads) {
    this.node = node;
    this.maxRunning = maxRunning;
    this.timer = timer;
    this.shortage = new Shortage(timer);
    this.pool =
        new IsolatedPool(
            0, Integer.MAX_VALUE, NodeThreads.IDLE_SECONDS, new SynchronousQueue<>(), threads);
  }

  /** Returns the default factory of a node's delivery threads. */
  public static ThreadFactory threadsOf(NodeId node) {
    return NodeThreads.mayBlock("raftlog-" + node + "-deliveries");
  }

  @Override
  public void execute(Runnable task) {
    if (pool.isShutdown()) {
      Callbacks.run(task);
      return;
    }
    lock.lock();
    try {
      waiting.add(task);
    } finally {
      lock.unlock();
    }
    try {
      maybeStart();
    } catch (OutOfMemoryError e) {
      // The error tells the caller that the task will not run, which is untrue once a thread has
      // it.
      if (waiting.remove(task)) {
        throw e;
      }
    }
  }

  private void warnOfShortage() {
    LOG.warn(
        "node={} subscribers wait for a thread, because slow or blocked subscribers occupy all {} threads: waiting={}. Find them in a thread dump, run fewer subscribers on this node, or use a Flow.Subscriber that processes records asynchronously",
        node,
        maxRunning,
        waiting.size());
  }

  /** Starts a thread if a task needs one, and no other thread is about to take that task. */
  private void maybeStart() {
    if (tryReserveThread()) {
      start();
    } else if (hasWaitingTasks()) {
      try {
        shortage.begins(this::hasWaitingTasks, this::warnOfShortage);
      } catch (OutOfMemoryError e) {
        // The task is queued. An error would tell the caller that the task will not run.
      }
    }
  }

  private boolean tryReserveThread() {
    lock.lock();
    try {
      if (isStarting || running == maxRunning || waiting.isEmpty()) {
        return false;
      }
      isStarting = true;
      running++;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Starts the reserved thread, or retries later if no thread can be started. */
  private void start() {
    try {
      startOrThrow();
    } catch (OutOfMemoryError e) {
      retryLater();
      if (!lacksThreads.getAndSet(true)) {
        try {
          LOG.warn("no thread could be started for a subscriber, will try again", e);
        } catch (OutOfMemoryError again) {
          // The retry is scheduled. An error would tell the caller that the task will not run.
        }
      }
    }
  }

  /** Schedules another start. If that fails too, frees the reservation for the next task. */
  private void retryLater() {
    try {
      timer.executeWithRetry(this::startOrThrow, RETRY_NANOS);
    } catch (OutOfMemoryError e) {
      lock.lock();
      try {
        isStarting = false;
        running--;
      } finally {
        lock.unlock();
      }
      throw e;
    }
  }

  private void startOrThrow() {
    try {
      pool.execute(worker);
    } catch (RejectedExecutionException shutDown) {
      work();
    }
    lacksThreads.set(false);
  }

  private void work() {
    Thread thread = Thread.currentThread();
    ClassLoader loader = thread.getContextClassLoader();
    Runnable next = nextOrLeave(true);
    // The task may block, so the next task cannot wait for this thread.
    Callbacks.run(starter);
    for (; next != null; next = nextOrLeave(false)) {
      Callbacks.run(next);
      // A subscriber may have set a loader or MDC entries, which must not reach other subscribers.
      thread.setContextClassLoader(loader);
      MDC.clear();
    }
  }

  private @Nullable Runnable nextOrLeave(boolean hasJustStarted) {
    lock.lock();
    try {
      isStarting &= !hasJustStarted;
      Runnable next = waiting.poll();
      if (next == null) {
        running--;
      }
      isFull = running == maxRunning && !isStarting;
      return next;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public TaskTimer timer() {
    return timer;
  }

  @Override
  public boolean hasWaitingTasks() {
    return isFull && !waiting.isEmpty();
  }

  /** Ends each thread as soon as its subscriber returns. Does not wait for that. */
  public void shutdown() {
    pool.shutdown();
  }
}
