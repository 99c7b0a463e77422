package io.raftlog.internal.handles.subscription;

import io.raftlog.RaftLogException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps track of subscriptions that have not ended, so that they can be ended together: all of a
 * node's when it is closed, or a group of them before that. Any thread.
 */
public final class Subscriptions {
  private final DeliveryThreads threads;
  private final AtomicLong numbers;
  private final Shortage ofMemory;

  /** The node's subscriptions, which include this group; null if these are the node's. */
  private final @Nullable Subscriptions all;

  /** By number, which also is the order in which they end. */
  private final ConcurrentSkipListMap<Long, LogSubscription> live = new ConcurrentSkipListMap<>();

  private volatile @Nullable RaftLogException closed;

  /** Makes the subscriptions of a node. */
  public Subscriptions(DeliveryThreads threads) {
    this(threads, new AtomicLong(), null);
  }

  private Subscriptions(DeliveryThreads threads, AtomicLong numbers, @Nullable Subscriptions all) {
    this.threads = threads;
    this.numbers = numbers;
    this.all = all;
    this.ofMemory = all == null ? new Shortage(threads) : all.ofMemory;
  }

  /** Makes a group of these that can be closed without the others, and is closed with them. */
  public Subscriptions some() {
    return new Subscriptions(threads, numbers, this);
  }

  public DeliveryThreads threads() {
    return threads;
  }

  /** One for the whole node. */
  Shortage ofMemory() {
    return ofMemory;
  }

  long nextNumber() {
    return numbers.incrementAndGet();
  }

  void add(long number, LogSubscription subscription) {
    live.put(number, subscription);
    if (all != null) {
      all.add(number, subscription);
    }
    RaftLogException cause = closed;
    if (cause != null) {
      // Closing may have gone through the map before this was in it.
      subscription.fail(cause);
    }
  }

  void remove(long number) {
    live.remove(number);
    if (all != null) {
      all.remove(number);
    }
  }

  /**
   * Ends every subscription, and every later one at once. Does not wait for subscribers: one that
   * is busy gets the failure when it returns.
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
