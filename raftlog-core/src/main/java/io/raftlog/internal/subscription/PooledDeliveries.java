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

  /**
   * The tasks that wait because {@code maxRunning} tasks are running, in order. Changed under the
   * lock.
   */
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  /** The number of threads that are running tasks or being started. Guarded by the lock. */
  private int running;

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
    Runnable first = () -> runFrom(task);
    if (mayRunNow(task)) {
      start(first);
    } else {
      try {
        shortage.begins(this::hasWaitingTasks, this::warnOfShortage);
      } catch (OutOfMemoryError e) {
        // The task is queued. An error would tell the caller that the task will not run.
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

  /** Counts the task as running and returns true, or queues it if too many are running. */
  private boolean mayRunNow(Runnable task) {
    lock.lock();
    try {
      if (running == maxRunning) {
        waiting.add(task);
        return false;
      }
      running++;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Starts a thread for a task, or retries later if no thread can be started. The task keeps
   * counting as running meanwhile, because queued tasks may depend on its thread to run them.
   */
  private void start(Runnable first) {
    try {
      startOrThrow(first);
    } catch (OutOfMemoryError e) {
      timer.executeWithRetry(() -> startOrThrow(first), RETRY_NANOS);
      if (!lacksThreads.getAndSet(true)) {
        try {
          LOG.warn("no thread could be started for a subscriber, will try again", e);
        } catch (OutOfMemoryError again) {
          // The retry is scheduled. An error would tell the caller that the task will not run.
        }
      }
    }
  }

  private void startOrThrow(Runnable first) {
    try {
      pool.execute(first);
    } catch (RejectedExecutionException shutDown) {
      first.run();
    }
    lacksThreads.set(false);
  }

  private void runFrom(Runnable first) {
    Thread thread = Thread.currentThread();
    ClassLoader loader = thread.getContextClassLoader();
    for (Runnable next = first; next != null; next = nextOrLeave()) {
      Callbacks.run(next);
      // A subscriber may have set a loader or MDC entries, which must not reach other subscribers.
      thread.setContextClassLoader(loader);
      MDC.clear();
    }
  }

  private @Nullable Runnable nextOrLeave() {
    lock.lock();
    try {
      Runnable next = waiting.poll();
      if (next == null) {
        running--;
      }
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
    return !waiting.isEmpty();
  }

  /** Ends each thread as soon as its subscriber returns. Does not wait for that. */
  public void shutdown() {
    pool.shutdown();
  }
}
