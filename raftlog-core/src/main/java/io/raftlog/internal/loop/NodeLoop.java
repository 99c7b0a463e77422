package io.raftlog.internal.loop;

import io.raftlog.NodeId;
import io.raftlog.internal.port.LogDroppedException;
import io.raftlog.internal.replica.Replica;
import java.util.Collection;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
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
public final class NodeLoop implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Thread thread;

  /** Held by the thread that runs a round; it owns all replica state meanwhile. */
  private final ReentrantLock turn = new ReentrantLock();

  /** Changed while {@link #turn} is held. */
  private final Map<String, Replica> byStorageId = new ConcurrentHashMap<>();

  private final Collection<Replica> replicas = byStorageId.values();

  /** Removed replicas that have got a call, which they still have to fail. */
  private final Queue<Replica> late = new ConcurrentLinkedQueue<>();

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

  public NodeLoop(NodeId node) {
    thread = new NonBlockingThread(this, "raftlog-" + node);
  }

  /**
   * Starts the loop.
   *
   * @param transportThread see {@link io.raftlog.spi.Transport#frameThread}
   */
  public void start(@Nullable Executor transportThread) {

    thread.start();
    lentThread = transportThread;
  }

  public Slot newSlot() {
    return new Slot(this);
  }

  /** Runs a replica from now on. Waits for the present round; not after {@link #beginClose}. */
  public void add(Slot slot, Replica replica) {
    turn.lock();
    try {
      replicas.forEach(Replica::makeRoom); // for the entries that the new one has replayed
      slot.replica = replica;
      byStorageId.put(replica.config().storageId(), replica);
    } finally {
      turn.unlock();
    }
    slot.wakeUp();
  }

  /** Stops a replica and frees its memory. From then on it writes and sends nothing. */
  public void remove(Replica replica, LogDroppedException cause) {
    turn.lock();
    try {
      NonBlockingThread.lend();
      byStorageId.remove(replica.config().storageId());
      replica.tasks().fail(cause);
      do {
        replica.doWork(System.nanoTime());
      } while (!replica.isClosed());
      replica.makeRoom();
    } finally {
      NonBlockingThread.takeBack();
      turn.unlock();
    }
  }

  void wakeUp(Slot slot) {
    Replica replica = slot.replica;
    if (replica != null && !byStorageId.containsKey(replica.config().storageId())) {
      late.add(replica);
    }
    wakeUp();
  }

  @Nullable Replica replica(String storageId) {
    return byStorageId.get(storageId);
  }

  void disconnected(NodeId peer) {
    replicas.forEach(replica -> replica.disconnected(peer));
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
    for (Replica removed = late.poll(); removed != null; removed = late.poll()) {
      removed.doWork(now);
    }
    return thrown;
  }

  private long nextDeadlineNanos(long now) {
    long next = TimeUnit.MINUTES.toNanos(1);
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

  /** Begins to close every replica. The loop ends when all are closed. */
  public void beginClose() {
    lentThread = null;
    closing = true;
    replicas.forEach(Replica::beginClose);
    wakeUp();
  }

  public void awaitEnd() throws InterruptedException {
    thread.join();
  }
}
