package io.raftlog.internal.subscription;

import io.raftlog.RaftLogException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks live subscriptions so that they can be ended together. The root set holds all of a node's
 * subscriptions, and is closed with the node. A child set holds some of them, and can be closed
 * earlier. Thread-safe.
 */
public final class Subscriptions {
  private final DeliveryThreads threads;
  private final AtomicLong numbers;
  private final Shortage memoryShortage;

  /** The parent set, which holds all of the node's subscriptions; null if this is that set. */
  private final @Nullable Subscriptions parent;

  /** The live subscriptions by their numbers. A close ends them in this order. */
  private final ConcurrentSkipListMap<Long, LogSubscription> live = new ConcurrentSkipListMap<>();

  private volatile @Nullable RaftLogException closed;

  /** Creates the set of all subscriptions of a node. */
  public Subscriptions(DeliveryThreads threads) {
    this(threads, new AtomicLong(), null);
  }

  private Subscriptions(
      DeliveryThreads threads, AtomicLong numbers, @Nullable Subscriptions parent) {
    this.threads = threads;
    this.numbers = numbers;
    this.parent = parent;
    this.memoryShortage = parent == null ? new Shortage(threads.timer()) : parent.memoryShortage;
  }

  /** Creates a child set, which can be closed on its own, and is also closed with this set. */
  public Subscriptions newChild() {
    return new Subscriptions(threads, numbers, this);
  }

  public DeliveryThreads threads() {
    return threads;
  }

  /** The warning about a memory shortage, shared by the whole node. */
  Shortage memoryShortage() {
    return memoryShortage;
  }

  long nextNumber() {
    return numbers.incrementAndGet();
  }

  void add(long number, LogSubscription subscription) {
    live.put(number, subscription);
    if (parent != null) {
      parent.add(number, subscription);
    }
    RaftLogException cause = closed;
    if (cause != null) {
      // A concurrent close may have iterated over the map before this subscription was added.
      subscription.fail(cause);
    }
  }

  void remove(long number) {
    live.remove(number);
    if (parent != null) {
      parent.remove(number);
    }
  }

  /**
   * Ends all current and future subscriptions. Does not wait for subscribers: a busy subscriber
   * gets the failure when it returns.
   */
  public void close(RaftLogException cause) {
    closed = cause;
    live.values().forEach(subscription -> subscription.fail(cause));
  }

  /** Counts the subscriptions that have not ended. */
  public int count() {
    return live.size();
  }
}
