package io.raftlog.internal.handles;

import io.raftlog.Feed;
import io.raftlog.LogFailedException;
import io.raftlog.LogStatus;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.replica.StatusListeners;
import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.support.FeedEnd;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a listener with the changes of a replica's status, in order. Guarded by its lock; the
 * listener is called outside of it.
 */
final class StatusFeed implements Feed {
  /**
   * The maximum number of changes queued for a slow listener. When the queue is full, a new change
   * replaces the last queued change.
   */
  static final int MAX_WAITING = 1024;

  private static final Logger LOG = LoggerFactory.getLogger(StatusFeed.class);

  private final String name;
  private final Supplier<LogStatus> source;
  private final Executor threads;
  private final Consumer<? super LogStatus> listener;
  private final FeedEnd ended;
  private final ReentrantLock lock = new BargingLock();

  /**
   * The statuses to deliver, in order. The first status stays in the queue while it is being
   * delivered.
   */
  private final ArrayDeque<LogStatus> waiting = new ArrayDeque<>();

  private @Nullable LogStatus newest;
  private Supplier<@Nullable RaftLogException> dropped = () -> null;

  StatusFeed(
      String name,
      Supplier<LogStatus> source,
      Executor threads,
      Consumer<? super LogStatus> listener) {
    this.name = name;
    this.ended = new FeedEnd(name + " a status listener");
    this.source = source;
    this.threads = threads;
    this.listener = listener;
  }

  @Override
  public CompletableFuture<Void> ended() {
    return ended;
  }

  @Override
  public void close() {
    ended.close();
  }

  /**
   * Sets the supplier of the exception with which this feed ends if the log is deleted. Must be
   * called before the first {@link #refresh}.
   */
  void whenDropped(Supplier<@Nullable RaftLogException> failure) {
    dropped = failure;
  }

  /** Queues the current status, if it is the first or has changed. */
  void refresh() {
    LogStatus status;
    boolean wasIdle;
    lock.lock();
    try {
      // Read under the lock, or an older status could be queued after a newer one.
      status = source.get();
      if (newest != null && !StatusListeners.isChange(newest, status)) {
        return;
      }
      wasIdle = waiting.isEmpty();
      if (waiting.size() == MAX_WAITING) {
        waiting.removeLast();
      }
      waiting.add(status);
      newest = status;
    } finally {
      lock.unlock();
    }
    if (wasIdle) {
      threads.execute(() -> deliverFrom(status));
    }
  }

  private void deliverFrom(LogStatus first) {
    try {
      for (LogStatus status = first; status != null && !ended.isDone(); status = next()) {
        listener.accept(status);
        if (!status.isAlive()) {
          ended.fail(failure(status));
        }
      }
    } catch (Throwable e) {
      LOG.error("{} a status listener was stopped because it threw an exception", name, e);
      ended.fail(e);
    }
  }

  private @Nullable LogStatus next() {
    lock.lock();
    try {
      waiting.remove();
      return waiting.peek();
    } finally {
      lock.unlock();
    }
  }

  private RaftLogException failure(LogStatus last) {
    RaftLogException known = dropped.get();
    if (known != null) {
      return known;
    }
    return last.failure().isEmpty()
        ? new NodeClosedException(name + ": this node is closed")
        : new LogFailedException(
            RaftLogException.Fate.NOT_APPENDED,
            "%s: this node's replica has stopped: %s".formatted(name, last.failure().get()),
            null);
  }
}
