package io.raftlog.internal.support.threads;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.shared.ThreadSet;
import io.raftlog.internal.shared.Uninterruptibly;
import io.raftlog.internal.support.Callbacks;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a node's futures on a dedicated thread, in order, one at a time. A callback that blocks
 * there, as with {@code join()}, may be waiting for a future that is queued behind it. So when a
 * callback has blocked for some seconds while others wait, a new thread takes over the queue. The
 * blocked thread exits when its callback returns. Thread-safe.
 */
public final class CallbackQueue implements Callbacks {
  private static final Logger LOG = LoggerFactory.getLogger(CallbackQueue.class);

  /** Interval at which {@link #watch} is to be called. */
  public static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long a callback may block while others wait. */
  static final long MAX_BLOCK_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * Replaces {@link #MAX_BLOCK_NANOS} while the node is closing, because closing waits for
   * callbacks.
   */
  private static final long CLOSING_MAX_BLOCK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Replaces {@link #MAX_BLOCK_NANOS} while another callback is already blocked, because the
   * callbacks probably all wait for the same outcome.
   */
  private static final long NEXT_MAX_BLOCK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The maximum number of callbacks that may be blocked at the same time, each on its own thread.
   */
  static final int MAX_BLOCKED = 256;

  private final NodeId node;
  private final ThreadPoolExecutor pool;
  private final RejectedCallbacks rejected;
  private final Runnable turn = this::runWaiting;
  private final Deque<Batch> waiting = new ConcurrentLinkedDeque<>();
  private final RateLimit warnings = RateLimit.forWarnings();
  private final ReentrantLock lock = new ReentrantLock();

  /** The batch that the queue's current thread is running; null when it is idle. */
  private volatile @Nullable Batch running;

  private volatile boolean closing;

  /**
   * The number of callbacks that are still blocked after another thread has taken over the queue
   * from their thread. The lock guards this and the next three fields.
   */
  private int blocked;

  private @Nullable Batch seen;
  private int seenBegun;
  private long seenSinceNanos;

  /**
   * Creates a queue, which starts its thread on first use.
   *
   * @param onEnd runs when the queue has been closed and no callback is running any more
   * @param threads the set to which the queue adds its threads
   */
  public CallbackQueue(NodeId node, Runnable onEnd, ThreadSet threads) {
    this.node = node;
    this.pool = threads.track(NodeThreads.callbacks(node, onEnd));
    this.rejected = new RejectedCallbacks(threads);
  }

  /**
   * Tasks that were submitted together. One thread runs them in order, unless a task blocks and
   * another thread takes over the rest.
   */
  private static final class Batch {
    private static final int TAKEN_OVER = -1;

    final List<Runnable> tasks;

    /**
     * The number of tasks that have been started. Becomes {@code tasks.size() + 1} when all tasks
     * have finished, and {@link #TAKEN_OVER} when another thread has taken over.
     */
    private final AtomicInteger begun = new AtomicInteger();

    private volatile @Nullable Thread thread;

    Batch(List<Runnable> tasks) {
      this.tasks = tasks;
    }

    /** Runs the tasks. Returns false if another thread has taken over meanwhile. */
    boolean run() {
      thread = Thread.currentThread();
      int count = tasks.size();
      for (int i = 0; begun.compareAndSet(i, i + 1); i++) {
        if (i == count) {
          return true;
        }
        Callbacks.run(tasks.get(i));
      }
      return false;
    }

    boolean isRunning(int begunTasks) {
      return begunTasks > 0 && begunTasks <= tasks.size();
    }

    /**
     * Stops this batch's thread from starting further tasks, so that another thread can run them.
     * Returns false if the task that was running has ended meanwhile.
     */
    boolean takeOver(int begunTasks) {
      return begun.compareAndSet(begunTasks, TAKEN_OVER);
    }
  }

  @Override
  public void executeAll(List<Runnable> tasks) {
    waiting.add(new Batch(tasks));
    submitTurn();
  }

  private void submitTurn() {
    try {
      pool.execute(turn);
    } catch (Throwable e) {
      rejected.execute(turn, pool.isShutdown() ? null : e);
    }
  }

  /**
   * Runs all waiting batches. This method is submitted once for each batch, so that none is missed.
   */
  private void runWaiting() {
    for (Batch next = waiting.poll(); next != null; next = waiting.poll()) {
      running = next;
      if (!next.run()) {
        unblocked();
        return;
      }
    }
    running = null;
  }

  /**
   * Lets another thread take over the queue if a callback blocks while others wait. Never throws.
   */
  public void watch(long nowNanos) {
    lock.lock();
    try {
      checkProgress(nowNanos);
    } catch (Throwable e) {
      // The JVM ran out of memory or could not start a thread. The next call tries again.
    } finally {
      lock.unlock();
    }
  }

  private void checkProgress(long now) {
    Batch batch = running;
    if (batch == null) {
      seen = null;
      if (!waiting.isEmpty()) {
        submitTurn(); // An earlier attempt could not start a thread.
      }
      return;
    }
    int begun = batch.begun.get();
    if (batch != seen || begun != seenBegun || !batch.isRunning(begun)) {
      seen = batch;
      seenBegun = begun;
      seenSinceNanos = now;
      return;
    }
    boolean othersWait = begun < batch.tasks.size() || !waiting.isEmpty();
    if (othersWait && now - seenSinceNanos >= maxBlockNanos()) {
      takeOver(batch, begun);
    }
  }

  private long maxBlockNanos() {
    if (blocked > 0) {
      return NEXT_MAX_BLOCK_NANOS;
    }
    return closing ? CLOSING_MAX_BLOCK_NANOS : MAX_BLOCK_NANOS;
  }

  /**
   * Lets another thread run the rest of a batch if the current callback's thread is blocked, for
   * example in {@code join()}. A callback that computes or waits for a socket is not overtaken: it
   * does not need the other callbacks in order to finish, and they may rely on running one at a
   * time. While the node is closing, such a callback is overtaken too, because every future must
   * complete.
   */
  private void takeOver(Batch batch, int begun) {
    Thread thread = batch.thread;
    if (thread == null) {
      return;
    }
    boolean waits = thread.getState() != Thread.State.RUNNABLE;
    Throwable stack = new Throwable("stack of " + thread.getName());
    stack.setStackTrace(thread.getStackTrace());
    boolean passed = (waits || closing) && blocked < MAX_BLOCKED;
    if (passed && !tryPassOn(batch, begun)) {
      return; // the callback has ended
    }
    if (warnings.isDue(System.nanoTime())) {
      LOG.warn(
          "node={} a callback blocks thread {} while other futures are due; they {}. In a callback, compose futures (thenCompose) instead of waiting for them, or give the node a callbackExecutor",
          node,
          thread.getName(),
          passed ? "complete on another thread" : "wait for it",
          stack);
    }
  }

  private boolean tryPassOn(Batch batch, int begun) {
    Batch rest = new Batch(batch.tasks.subList(begun, batch.tasks.size()));
    if (!batch.takeOver(begun)) {
      return false;
    }
    blocked++;
    running = null;
    waiting.addFirst(rest);
    submitTurn();
    allowThreads();
    return true;
  }

  /**
   * Called when a blocked callback has returned, on the thread from which the queue was taken over.
   */
  private void unblocked() {
    lock.lock();
    try {
      blocked--;
      allowThreads();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Sizes the pool: one thread for the queue, and one for each blocked callback. A surplus thread
   * exits immediately.
   */
  private void allowThreads() {
    int threads = 1 + blocked;
    if (threads > pool.getMaximumPoolSize()) {
      pool.setMaximumPoolSize(threads);
      pool.setCorePoolSize(threads);
    } else {
      pool.setCorePoolSize(threads);
      pool.setMaximumPoolSize(threads);
    }
  }

  /** Ends the threads when all tasks have run. Later tasks run on other threads. */
  public void close() {
    closing = true;
    rejected.close();
    NodeThreads.endWhenDone(pool);
  }

  /**
   * Waits for the remaining tasks, for some seconds at most: see {@link NodeThreads}. If a callback
   * calls this method, another thread runs the tasks behind that callback.
   */
  public void awaitEnd() {
    if (tryPassOnFromCaller()) {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(NodeThreads.MAX_SECONDS_TO_END);
      while (!pool.isShutdown() && System.nanoTime() - end < 0) {
        Uninterruptibly.await(() -> Thread.sleep(1));
        watch(System.nanoTime());
      }
    } else {
      NodeThreads.awaitEnd(() -> watch(System.nanoTime()), pool);
    }
  }

  private boolean tryPassOnFromCaller() {
    lock.lock();
    try {
      Batch batch = running;
      return batch != null
          && Thread.currentThread().equals(batch.thread)
          && hasWaitingTasks()
          && batch.isRunning(batch.begun.get())
          && tryPassOn(batch, batch.begun.get());
    } catch (OutOfMemoryError noThread) {
      return false; // The tasks run when the calling callback returns.
    } finally {
      lock.unlock();
    }
  }

  /**
   * Sends later tasks to other threads, unless tasks are still waiting. Returns true if no task can
   * be stuck behind a blocked callback any more, so that {@link #watch} is no longer needed.
   */
  public boolean tryShutdown() {
    if (hasWaitingTasks()) {
      return false;
    }
    pool.shutdown();
    return !hasWaitingTasks();
  }

  private boolean hasWaitingTasks() {
    if (!waiting.isEmpty()) {
      return true;
    }
    Batch batch = running;
    return batch != null && batch.begun.get() < batch.tasks.size();
  }
}
