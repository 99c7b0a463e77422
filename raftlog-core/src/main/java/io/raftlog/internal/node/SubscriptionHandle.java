package io.raftlog.internal.node;

import io.raftlog.BackpressureException;
import io.raftlog.LogRecord;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.SubscribeOptions;
import io.raftlog.Subscription;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.entry.ControlRun;
import io.raftlog.internal.entry.SubscriptionId;
import io.raftlog.internal.log.ControlOutcome;
import io.raftlog.internal.position.PositionTable;
import io.raftlog.internal.position.Subscribed;
import io.raftlog.internal.subscription.RecordSource;
import io.raftlog.internal.subscription.Subscriptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Implements a claimed subscription. At most one commit is under way; all calls that come meanwhile
 * become the next one. Guarded by its lock, except futures, which complete outside of it.
 */
final class SubscriptionHandle implements Subscription, RecordSource {
  /** Most calls that become one commit: each has a future that waits. */
  static final int MAX_CALLS = 65_536;

  /** Calls of {@link #commit} that are sent as one commit. */
  private static final class Wave {
    final List<CompletableFuture<Void>> calls = new ArrayList<>();
    long position;
  }

  private final NodeLog log;
  private final SubscriptionId id;
  private final long generation;
  private final SubscribeOptions options;
  private final ReentrantLock lock = new ReentrantLock();

  /** The subscriptions of its publishers, which end with it. */
  private final Subscriptions subscribers;

  private @Nullable Wave underWay;
  private @Nullable Wave next;
  private volatile long position;

  /** Why it is over; null while it is not. */
  private volatile @Nullable RaftLogException ended;

  private SubscriptionHandle(
      NodeLog log, SubscriptionId id, ControlOutcome claimed, SubscribeOptions options) {
    this.log = log;
    this.id = id;
    this.generation = claimed.inForce();
    this.position = claimed.next();
    this.options = options;
    this.subscribers = log.someSubscriptions();
  }

  /**
   * Claims a subscription, and replaces its present owner. This node must have caught up with the
   * log.
   */
  static CompletableFuture<Subscription> claim(
      NodeLog log, SubscriptionId id, RecordSource start, SubscribeOptions options) {
    long nonce = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    return claim(log, id, nonce, generation(log, id), start, options);
  }

  /** The generation that this node knows of, 0 for none. */
  private static long generation(NodeLog log, SubscriptionId id) {
    Subscribed known = log.subscribed(id);
    return known == null ? 0 : known.generation();
  }

  /**
   * Tries again when another claim or a removal has come first. That may happen each time, but then
   * the other client has made progress.
   */
  private static CompletableFuture<Subscription> claim(
      NodeLog log,
      SubscriptionId id,
      long nonce,
      long replaces,
      RecordSource start,
      SubscribeOptions options) {
    CompletableFuture<Long> first =
        replaces == 0
            ? start
                .firstOffset()
                .thenCompose(offset -> log.awaitEnd(offset).thenApply(known -> offset))
            : CompletableFuture.completedFuture(0L);
    return first
        .thenCompose(offset -> log.append(new ControlRun.Claim(id, replaces, nonce, offset)))
        .thenCompose(
            outcome ->
                switch (outcome.answer()) {
                  case DONE ->
                      new SubscriptionHandle(log, id, outcome, options).begin(replaces == 0, start);
                  case FULL ->
                      CompletableFuture.failedFuture(
                          new TooManySubscriptionsException(
                              id.toString(), PositionTable.MAX_SUBSCRIPTIONS));
                  default -> claim(log, id, nonce, outcome.inForce(), start, options);
                });
  }

  /** Moves a new subscription to the earliest record, if a trim has overtaken its claim. */
  private CompletableFuture<Subscription> begin(boolean isNew, RecordSource start) {
    return isNew && start.beginsAtEarliest()
        ? start.firstOffset().thenCompose(this::commit).thenApply(done -> this)
        : CompletableFuture.completedFuture(this);
  }

  @Override
  public String name() {
    return id.toString();
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public long lag() {
    return log.lag(position);
  }

  @Override
  public Flow.Publisher<LogRecord> records() {
    return log.publisher(" subscribed=" + id, this, options, subscribers);
  }

  @Override
  public CompletableFuture<Void> commit(long nextOffset) {
    if (nextOffset < 0) {
      throw new IllegalArgumentException("the position must not be negative, is " + nextOffset);
    }
    if (nextOffset > log.endOffset()) {
      return Futures.unwrapped(log.awaitEnd(nextOffset).thenCompose(reached -> commit(nextOffset)));
    }
    CompletableFuture<Void> told = new CompletableFuture<>();
    Wave wave;
    boolean send;
    lock.lock();
    try {
      if (ended != null) {
        return CompletableFuture.failedFuture(ended);
      }
      if (nextOffset <= position) {
        return CompletableFuture.completedFuture(null);
      }
      send = underWay == null;
      wave = next == null ? new Wave() : next;
      if (wave.calls.size() == MAX_CALLS) {
        return CompletableFuture.failedFuture(
            new BackpressureException(
                "subscription \""
                    + id
                    + "\": "
                    + MAX_CALLS
                    + " commits wait for the one under way; the position was not moved by this one,"
                    + " commit again when some have completed"));
      }
      wave.calls.add(told);
      wave.position = Math.max(wave.position, nextOffset);
      if (send) {
        underWay = wave;
      } else {
        next = wave;
      }
    } finally {
      lock.unlock();
    }
    if (send) {
      send(wave);
    }
    return told;
  }

  private void send(Wave wave) {
    // The outcome is not handled on this caller's thread, even if the commit is refused at once:
    // that would also send and complete the commits of other callers.
    CompletableFuture<ControlOutcome> sent;
    try {
      sent = log.append(new ControlRun.Position(id, generation, wave.position));
    } catch (OutOfMemoryError e) {
      sent = CompletableFuture.failedFuture(e);
    }
    var unused =
        sent.whenCompleteAsync((outcome, thrown) -> sent(wave, outcome, thrown), log::complete);
  }

  private void sent(Wave wave, @Nullable ControlOutcome outcome, @Nullable Throwable thrown) {
    if (outcome != null && !outcome.isDone()) {
      end(fenced());
    }
    RaftLogException over;
    Wave following;
    lock.lock();
    try {
      if (outcome != null && outcome.isDone()) {
        position = Math.max(position, outcome.next());
      }
      over = ended;
      following = next;
      underWay = over == null ? following : null;
      next = null;
    } finally {
      lock.unlock();
    }
    if (following != null && over == null) {
      send(following); // first: a callback of this wave may wait for the next
    }
    boolean done = outcome != null && outcome.isDone();
    tell(wave, done ? null : thrown == null ? fenced() : Futures.cause(thrown));
    if (following != null && over != null) {
      tell(following, over);
    }
  }

  private void tell(Wave wave, @Nullable Throwable failure) {
    log.completeAll(
        wave.calls.stream()
            .<Runnable>map(
                call ->
                    failure == null
                        ? () -> call.complete(null)
                        : () -> call.completeExceptionally(failure))
            .toList());
  }

  @Override
  public CompletableFuture<Void> remove() {
    RaftLogException over = ended;
    if (over != null) {
      return CompletableFuture.failedFuture(over);
    }
    return Futures.unwrapped(
        log.append(new ControlRun.Removal(id, generation))
            .thenCompose(
                outcome -> {
                  end(fenced());
                  return outcome.isDone()
                      ? CompletableFuture.<Void>completedFuture(null)
                      : CompletableFuture.<Void>failedFuture(fenced());
                }));
  }

  private SubscriptionFencedException fenced() {
    return new SubscriptionFencedException(name());
  }

  private void end(RaftLogException cause) {
    RaftLogException first;
    lock.lock();
    try {
      first = ended == null ? cause : ended;
      ended = first;
    } finally {
      lock.unlock();
    }
    subscribers.close(first);
  }

  @Override
  public void close() {
    end(new NodeClosedException("subscription \"" + id + "\" was closed by its owner"));
  }

  // ---- where its publishers get their records

  @Override
  public CompletableFuture<Long> firstOffset() {
    return CompletableFuture.completedFuture(position);
  }

  @Override
  public long endOffset() {
    return log.endOffset();
  }

  @Override
  public CompletableFuture<ReadResult> read(long offset, ReadOptions readOptions) {
    RaftLogException over = over();
    return over == null ? log.read(offset, readOptions) : CompletableFuture.failedFuture(over);
  }

  @Override
  public @Nullable RaftLogException over() {
    if (ended == null && generation(log, id) != generation) {
      end(fenced());
    }
    return ended;
  }
}
