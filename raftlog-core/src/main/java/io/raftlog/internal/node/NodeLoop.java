package io.raftlog.internal.node;

import io.raftlog.NodeId;
import io.raftlog.internal.replica.Replica;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all replicas of a node, in rounds, one at a time. If the transport lends the thread that
 * delivers frames, a wake-up runs a round there: that thread has brought most of the work, and
 * sends the messages that result. The loop's own thread sleeps until the next deadline. It also
 * runs the rounds when no thread is lent, or when the lent thread refuses, drops or fails a round.
 */
final class NodeLoop implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Thread thread;

  /** Held by the thread that runs a round; it owns all replica state meanwhile. */
  private final ReentrantLock turn = new ReentrantLock();

  private List<Replica> replicas = List.of();

  /** Runs rounds on the transport's thread; null as long as there is none, and while closing. */
  private volatile @Nullable Executor lentThread;

  private final Runnable lentRound = this::runRoundOnLentThread;

  /** Whether a round was submitted to the lent thread and has not begun. */
  private final AtomicBoolean lentThreadAsked = new AtomicBoolean();

  /**
   * Tells the own thread that there is work. Cleared before a round looks for work, so that none is
   * missed.
   */
  private volatile boolean woken;

  private volatile boolean sleeping;
  private volatile boolean closing;

  /**
   * Until when the own thread sleeps. Written only by that thread, while it holds {@link #turn}.
   */
  private long sleepsUntilNanos;

  /**
   * Whether the own thread has paused since the last good round: only the first pause is logged.
   */
  private boolean isPausing;

  NodeLoop(NodeId node) {
    thread = new NonBlockingThread(this, "raftlog-" + node);
  }

  /**
   * Starts the loop.
   *
   * @param transportThread see {@link io.raftlog.spi.Transport#frameThread}
   */
  void start(List<Replica> nodeReplicas, @Nullable Executor transportThread) {
    replicas = nodeReplicas;
    thread.start();
    lentThread = transportThread;
  }

  /** Makes the loop run a round soon; any thread. */
  void wakeUp() {
    Executor lent = lentThread;
    if (lent == null) {
      wakeOwnThread();
      return;
    }
    if (lentThreadAsked.compareAndSet(false, true)) {
      try {
        lent.execute(lentRound);
      } catch (Throwable e) { // it was closed, or there is no memory
        lentThreadAsked.set(false);
        wakeOwnThread();
      }
    }
  }

  private void wakeOwnThread() {
    woken = true;
    if (sleeping) {
      LockSupport.unpark(thread);
    }
  }

  /**
   * Runs a round on the lent thread. If another round is under way, it does not wait for that but
   * wakes the own thread, which does the remaining work.
   */
  private void runRoundOnLentThread() {
    lentThreadAsked.set(false);
    if (turn.isHeldByCurrentThread() || !turn.tryLock()) {
      wakeOwnThread();
      return;
    }
    try {
      NonBlockingThread.lend();
      long now = System.nanoTime();
      boolean hasThrown = runRound(now) != null;
      if (hasThrown || closing || nextDeadlineNanos(now) - sleepsUntilNanos < 0) {
        wakeOwnThread();
      }
    } catch (Throwable e) {
      wakeOwnThread(); // it meets the same failure, and can pause
    } finally {
      NonBlockingThread.takeBack();
      turn.unlock();
    }
  }

  @Override
  public void run() {
    boolean ended = false;
    while (!ended) {
      try {
        ended = runRoundOnOwnThread();
      } catch (Throwable e) {
        pause(e);
      }
    }
  }

  /** Runs a round on the own thread, then sleeps. Returns whether it was the last round. */
  private boolean runRoundOnOwnThread() {
    @Nullable Throwable thrown;
    turn.lock();
    try {
      lentThreadAsked.set(false); // a round dropped there must not block the next
      long now = System.nanoTime();
      thrown = runRound(now);
      if (closing && replicas.stream().allMatch(Replica::isClosed)) {
        return true;
      }
      sleepsUntilNanos = nextDeadlineNanos(now);
    } finally {
      turn.unlock();
    }
    if (thrown == null) {
      isPausing = false;
      sleep();
    } else {
      pause(thrown);
    }
    return false;
  }

  /**
   * Runs each replica once, also after another one has thrown. Returns what was thrown, or null.
   */
  private @Nullable Throwable runRound(long now) {
    woken = false;
    @Nullable Throwable thrown = null;
    for (Replica replica : replicas) {
      try {
        replica.doWork(now);
      } catch (Throwable e) {
        thrown = e;
      }
    }
    return thrown;
  }

  private long nextDeadlineNanos(long now) {
    long next = Long.MAX_VALUE;
    for (Replica replica : replicas) {
      next = Math.min(next, replica.nextDeadlineNanos(now) - now);
    }
    return now + next;
  }

  private void sleep() {
    sleeping = true;
    long delay = sleepsUntilNanos - System.nanoTime();
    if (!woken && delay > 0) {
      LockSupport.parkNanos(this, delay);
    }
    sleeping = false;
    // Clears an interrupt, which has no meaning for this thread: with it, parking would return at
    // once.
    boolean ignored = Thread.interrupted();
  }

  /**
   * Pauses before the next round. Usually the node is out of memory, which may become free again.
   * Callers still wait for results.
   */
  private void pause(Throwable thrown) {
    boolean isNews = !isPausing;
    isPausing = true;
    try {
      if (isNews) {
        LOG.error("thread={} a round of the loop failed, will try again", thread.getName(), thrown);
      }
    } catch (Throwable e) {
      // Out of memory for the log line too.
    }
    LockSupport.parkNanos(this, PAUSE_NANOS);
  }

  /** Closes every replica and waits until that is done; does not return early for an interrupt. */
  void close() {
    lentThread = null;
    closing = true;
    replicas.forEach(Replica::beginClose);
    wakeUp();
    NodeThreads.uninterruptibly(thread::join);
  }
}
