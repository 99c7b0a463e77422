package io.raftlog.internal.node;

import io.raftlog.internal.replica.port.ReadExecutor;
import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.support.TurnQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Orders the storage reads of all of a node's logs as {@link TurnQueue} describes, and drops a read
 * as soon as its caller has left. Thread-safe.
 *
 * <p>Lookups of one entry have their own queue and threads. Behind whole histories, a decider's
 * snapshot would be late, and a late snapshot makes the decider read another whole history.
 */
final class ReadQueues implements ReadExecutor {
  private final Lane reads;
  private final Lane lookups;

  /** Creates the queues. The executors limit the queues' lengths by rejecting tasks. */
  ReadQueues(Executor readThreads, Executor lookupThreads) {
    this.reads = new Lane(readThreads);
    this.lookups = new Lane(lookupThreads);
  }

  @Override
  public void execute(Runnable task) {
    reads.add(task);
  }

  @Override
  public void execute(Runnable read, boolean isLookup, CompletableFuture<?> abandoned) {
    Lane lane = isLookup ? lookups : reads;
    lane.add(read);
    var unused = abandoned.thenRun(() -> lane.abandon(read));
  }

  /** One queue. Each task that it submits to its threads runs whichever read is next by then. */
  private static final class Lane {
    private final Executor threads;
    private final ReentrantLock lock = new BargingLock();
    private final TurnQueue<Runnable> queue = new TurnQueue<>(Integer.MAX_VALUE);

    /** The submitted tasks that have not begun. A new read reuses the task of a dropped read. */
    private int pendingTasks;

    Lane(Executor threads) {
      this.threads = threads;
    }

    void add(Runnable read) {
      lock.lock();
      try {
        while (pendingTasks <= queue.waitingCalls()) {
          threads.execute(this::runNext);
          pendingTasks++;
        }
        queue.add(read);
      } finally {
        lock.unlock();
      }
    }

    void abandon(Runnable read) {
      lock.lock();
      try {
        queue.abandon(read);
      } finally {
        lock.unlock();
      }
    }

    private void runNext() {
      Runnable read = tryStart();
      if (read != null) {
        try {
          read.run();
        } finally {
          finish(read);
        }
      }
    }

    private @Nullable Runnable tryStart() {
      lock.lock();
      try {
        pendingTasks--;
        return queue.tryStart();
      } finally {
        lock.unlock();
      }
    }

    private void finish(Runnable read) {
      lock.lock();
      try {
        queue.finish(read);
      } finally {
        lock.unlock();
      }
    }
  }
}
