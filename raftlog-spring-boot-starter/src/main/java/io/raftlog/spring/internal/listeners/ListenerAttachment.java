package io.raftlog.spring.internal.listeners;

import io.raftlog.Consistency;
import io.raftlog.ConsumerFeed;
import io.raftlog.Failure;
import io.raftlog.RaftLog;
import io.raftlog.SubscriptionFencedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Attaches a listener to its log, which means starting its consumer or, without a subscription,
 * fixing where it starts reading. The first thread that finds the log attaches the listener, even
 * if it is an application thread that is about to append. The listener therefore cannot miss that
 * thread's record. Thread-safe; never waits for the cluster.
 */
final class ListenerAttachment {
  /**
   * An attachment to one log.
   *
   * @param feed the consumer, if the listener has a subscription
   * @param endOffset the end of the log, if a listener without a subscription starts there
   * @param earlierDeadLetters the dead-letter count of the listener's previous consumers
   */
  record Attached(
      RaftLog log,
      @Nullable ConsumerFeed feed,
      @Nullable CompletableFuture<Long> endOffset,
      long earlierDeadLetters) {
    boolean hasEnded() {
      return (feed != null && feed.ended().isDone())
          || (endOffset != null && endOffset.isCompletedExceptionally());
    }

    /** Whether the consumer has ended because its consumer group was removed. */
    boolean isRemoved() {
      return feed != null
          && feed.ended().isDone()
          && feed.ended()
              .handle(
                  (ended, thrown) ->
                      thrown != null
                          && Failure.of(thrown).cause() instanceof SubscriptionFencedException)
              .getNow(false);
    }

    long deadLetters() {
      return earlierDeadLetters + (feed == null ? 0 : feed.status().deadLetters());
    }
  }

  private final ListenerMethod listener;
  private final Function<RaftLog, ConsumerFeed> consume;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable Attached current;
  private volatile boolean isOpen;

  /**
   * Whether the listener may attach to the same log again after its attachment has ended. False
   * during the backoff after a failure.
   */
  private volatile boolean mayRetry;

  /** The attachment from before the last {@link #open}. */
  private volatile @Nullable Attached ofEarlierRun;

  ListenerAttachment(ListenerMethod listener, Function<RaftLog, ConsumerFeed> consume) {
    this.listener = listener;
    this.consume = consume;
  }

  void open() {
    ofEarlierRun = current;
    mayRetry = true;
    isOpen = true;
  }

  void allowRetry(boolean allowed) {
    mayRetry = allowed;
  }

  /**
   * Attaches the listener to a log. Does nothing if the listener is stopped or already attached, or
   * if the log has stopped.
   */
  void attach(RaftLog log) {
    if (!needs(log)) {
      return;
    }
    lock.lock();
    try {
      if (needs(log) && log.status().isAlive()) {
        closeFeed();
        boolean needsEnd = !listener.isDurable() && listener.startsAtEnd();
        current =
            new Attached(
                log,
                listener.isDurable() ? consume.apply(log) : null,
                needsEnd ? log.endOffset(Consistency.LINEARIZABLE) : null,
                deadLetters());
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean needs(RaftLog log) {
    Attached attached = current;
    return isOpen
        && !hasLostItsGroup()
        && (attached == null || !attached.log().equals(log) || (mayRetry && attached.hasEnded()));
  }

  /**
   * Whether the listener's consumer group was removed since {@link #open}. The listener then does
   * not attach again, because a new group would receive the log's history again.
   */
  boolean hasLostItsGroup() {
    Attached attached = current;
    return attached != null && attached.isRemoved() && !attached.equals(ofEarlierRun);
  }

  @Nullable Attached current() {
    return current;
  }

  @Nullable ConsumerFeed feed() {
    Attached attached = current;
    return attached == null ? null : attached.feed();
  }

  long deadLetters() {
    Attached attached = current;
    return attached == null ? 0 : attached.deadLetters();
  }

  void close() {
    lock.lock();
    try {
      isOpen = false;
      closeFeed();
    } finally {
      lock.unlock();
    }
  }

  private void closeFeed() {
    ConsumerFeed feed = feed();
    if (feed != null) {
      feed.close();
    }
  }
}
