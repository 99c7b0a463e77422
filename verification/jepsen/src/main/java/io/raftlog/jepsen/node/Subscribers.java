package io.raftlog.jepsen.node;

import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The durable subscriptions that were claimed on this node, by number. They are never released,
 * because clients simulate crashes by forgetting their claims.
 */
final class Subscribers {
  /**
   * The records that were delivered since the last call.
   *
   * @param records the records; empty if there are none yet
   * @param ended why the subscription has ended; null if more records may follow
   */
  record Delivered(List<LogRecord> records, @Nullable Throwable ended) {}

  private final RaftLog log;
  private final Map<Long, Subscriber> claimed = new ConcurrentHashMap<>();
  private final AtomicLong lastNumber = new AtomicLong();

  Subscribers(RaftLog log) {
    this.log = log;
  }

  /**
   * Claims a subscription and subscribes to its records. The result is the claim's number and the
   * committed offset.
   */
  CompletableFuture<String> claim(String name) {
    return log.subscription(name)
        .thenApply(
            subscription -> {
              long number = lastNumber.incrementAndGet();
              long position = subscription.position();
              Subscriber subscriber = new Subscriber(subscription);
              claimed.put(number, subscriber);
              subscription.records().subscribe(subscriber);
              return number + " " + position;
            });
  }

  /** Takes up to {@code max} delivered records, and requests more. */
  Delivered take(long number, int max) {
    return subscriber(number).take(max);
  }

  /** Commits an offset for the claim with the given number. */
  CompletableFuture<Void> commit(long number, long position) {
    return subscriber(number).subscription.commit(position);
  }

  private Subscriber subscriber(long number) {
    Subscriber subscriber = claimed.get(number);
    if (subscriber == null) {
      throw new IllegalArgumentException("nothing was claimed as " + number);
    }
    return subscriber;
  }

  private static final class Subscriber implements Flow.Subscriber<LogRecord> {
    private final Subscription subscription;

    /** Guards the fields below. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Queue<LogRecord> delivered = new ArrayDeque<>();
    private Flow.@Nullable Subscription flow;
    private int requested;
    private @Nullable Throwable ended;

    Subscriber(Subscription subscription) {
      this.subscription = subscription;
    }

    @Override
    public void onSubscribe(Flow.Subscription made) {
      lock.lock();
      try {
        flow = made;
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void onNext(LogRecord record) {
      lock.lock();
      try {
        delivered.add(record);
        requested--;
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void onError(Throwable failure) {
      lock.lock();
      try {
        ended = failure;
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void onComplete() {
      onError(new IllegalStateException("a log has no end"));
    }

    Delivered take(int max) {
      List<LogRecord> taken = new ArrayList<>();
      @Nullable Throwable over;
      Flow.@Nullable Subscription source;
      int more;
      lock.lock();
      try {
        while (taken.size() < max && !delivered.isEmpty()) {
          taken.add(delivered.remove());
        }
        over = delivered.isEmpty() ? ended : null;
        source = flow;
        more = source == null ? 0 : max - delivered.size() - requested;
        requested += Math.max(0, more);
      } finally {
        lock.unlock();
      }
      if (source != null && more > 0) {
        source.request(more);
      }
      return new Delivered(taken, taken.isEmpty() ? over : null);
    }
  }
}
