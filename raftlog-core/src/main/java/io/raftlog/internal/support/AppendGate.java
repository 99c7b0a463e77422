package io.raftlog.internal.support;

import io.raftlog.BackpressureException;
import io.raftlog.NoLeaderException;
import io.raftlog.internal.shared.BargingLock;
import io.raftlog.internal.shared.writes.StoredFuture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds back an instance's appends to one log while a consumer group is being created. Otherwise a
 * record that is appended right after {@code consume} could be trimmed, or come before the group's
 * first offset.
 *
 * <p>A <i>barrier</i> is a future that later calls must wait for, such as the creation of a group.
 * Calls keep their order, and each call waits only for the barriers that were added before it.
 * Thread-safe; futures complete outside of the lock.
 */
public final class AppendGate {
  /**
   * The interval at which the gate checks for timeouts, and retries a call that was rejected with
   * backpressure.
   */
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** What the gate needs to know about its log. */
  public interface Limits {
    String logId();

    long appendTimeoutNanos();

    int maxInFlightAppends();

    /** The maximum bytes that may wait outside the log's own buffers. */
    long maxWaitingBytes();

    /** Whether the log rejects records because a disk is full. */
    boolean hasFullDisk();
  }

  /**
   * A call that waits at the gate. It must have its own copy of its arguments, because the caller
   * may change them meanwhile.
   */
  public interface Call {
    /**
     * Passes the call to the log.
     *
     * @param afterwards runs a task outside the gate's lock
     * @return why the log rejected the call, or null if it accepted it
     */
    @Nullable Throwable trySend(Executor afterwards);

    /** Reports that the call was not sent, and never will be. */
    void fail(Throwable cause);
  }

  /** A call, and the number of barriers that were added before it. */
  private record Waiting(Call call, long barriersBefore, long bytes, long sinceNanos) {}

  private final Limits log;
  private final TaskTimer timer;
  private final Callbacks callbacks;
  private final ReentrantLock lock = new BargingLock();
  private final ArrayDeque<Waiting> queue = new ArrayDeque<>(0);

  /** The sequence numbers of the barriers whose futures have not completed yet. */
  private final TreeSet<Long> barriers = new TreeSet<>();

  private long nextBarrier;
  private long waitingBytes;

  /**
   * The backpressure with which the log last rejected the first waiting call, or null. While it is
   * set, new calls are rejected with it, so that the queue drains.
   */
  private @Nullable BackpressureException backpressure;

  private @Nullable Runnable cancelTicks;
  private volatile boolean isOpen = true;

  public AppendGate(Limits log, TaskTimer timer, Callbacks callbacks) {
    this.log = log;
    this.timer = timer;
    this.callbacks = callbacks;
  }

  /** Whether a call may go to the log directly. */
  public boolean isOpen() {
    return isOpen;
  }

  /** Holds all later calls until a future has completed, normally or not. */
  public void holdUntil(CompletableFuture<?> barrier) {
    if (barrier.isDone()) {
      return;
    }
    long number;
    lock.lock();
    try {
      number = nextBarrier++;
      barriers.add(number);
      isOpen = false;
    } finally {
      lock.unlock();
    }
    var unused = barrier.whenComplete((value, thrown) -> update(after -> barriers.remove(number)));
  }

  /** Makes a call now if the gate is open, and otherwise when its turn comes. */
  public <T> CompletableFuture<T> pass(long bytes, Supplier<CompletableFuture<T>> call) {
    if (isOpen) {
      return call.get();
    }
    FutureCall<T> held = new FutureCall<>(call, new StoredFuture<>());
    BackpressureException rejection = tryQueue(bytes, held);
    return rejection == null ? held.result() : CompletableFuture.failedFuture(rejection);
  }

  /** Queues a call. Returns null, or the rejection if the queue is full. */
  public @Nullable BackpressureException tryQueue(long bytes, Call call) {
    lock.lock();
    try {
      if (backpressure != null) {
        return backpressure;
      }
      if (queue.size() >= log.maxInFlightAppends()
          || (!queue.isEmpty() && waitingBytes + bytes > log.maxWaitingBytes())) {
        return new BackpressureException(
            "log %s: %s appends of %s bytes are waiting for a consumer to subscribe; nothing was appended, retry when some have completed"
                .formatted(log.logId(), queue.size(), waitingBytes));
      }
      queue.add(new Waiting(call, nextBarrier, bytes, timer.nowNanos()));
      waitingBytes += bytes;
      isOpen = false;
      if (cancelTicks == null) {
        cancelTicks = timer.repeat(() -> Callbacks.run(() -> update(this::expire)), TICK_NANOS);
      }
      if (!barriers.isEmpty()) {
        return null;
      }
    } finally {
      lock.unlock();
    }
    // The last barrier was removed after the caller checked the gate. Send from the callback
    // thread, because the caller may hold a lock.
    callbacks.execute(() -> update(after -> {}));
    return null;
  }

  /**
   * Fails all waiting calls. Use this when the log would reject each call with {@code cause}
   * anyway, for example because a client's token was rejected.
   */
  public void failWaiting(Throwable cause) {
    update(
        after -> {
          while (!queue.isEmpty()) {
            failFirst(cause, after);
          }
        });
  }

  /** Releases all waiting calls. The log must already be closed, so that it fails them. */
  public void close() {
    update(after -> barriers.clear());
  }

  /** Applies a change under the lock, then sends the calls that no longer have to wait. */
  private void update(Consumer<Executor> change) {
    List<Runnable> after = new ArrayList<>();
    lock.lock();
    try {
      change.accept(after::add);
      sendReleased(after::add);
      isOpen = queue.isEmpty() && barriers.isEmpty();
      if (queue.isEmpty() && cancelTicks != null) {
        cancelTicks.run();
        cancelTicks = null;
      }
    } finally {
      lock.unlock();
      if (!after.isEmpty()) {
        callbacks.executeAll(after);
      }
    }
  }

  private void sendReleased(Executor after) {
    backpressure = null;
    while (!queue.isEmpty() && barriers.lower(queue.element().barriersBefore()) == null) {
      Throwable rejection;
      try {
        rejection = queue.element().call().trySend(after);
      } catch (RuntimeException e) {
        rejection = e;
      }
      if (rejection == null) {
        waitingBytes -= queue.remove().bytes();
      } else if (rejection instanceof BackpressureException busy && !log.hasFullDisk()) {
        backpressure = busy;
        return;
      } else {
        failFirst(rejection, after);
      }
    }
  }

  private void expire(Executor after) {
    while (!queue.isEmpty()
        && timer.nowNanos() - queue.element().sinceNanos() >= log.appendTimeoutNanos()) {
      failFirst(
          backpressure != null
              ? backpressure
              : new NoLeaderException(
                  "log %s: timed out waiting for a leader to confirm a consumer's subscription; nothing was appended. Check that a majority of the members is reachable, or all members at the first start, then retry. awaitReady names the absent members"
                      .formatted(log.logId())),
          after);
    }
  }

  private void failFirst(Throwable cause, Executor after) {
    Waiting first = queue.element();
    after.execute(() -> first.call().fail(cause));
    waitingBytes -= queue.remove().bytes();
  }

  private record FutureCall<T>(Supplier<CompletableFuture<T>> call, StoredFuture<T> result)
      implements Call {
    @Override
    public @Nullable Throwable trySend(Executor afterwards) {
      CompletableFuture<T> sent = call.get();
      Throwable rejection = Futures.failureOf(sent);
      if (rejection != null) {
        return Futures.cause(rejection);
      }
      result.storedWith(sent);
      afterwards.execute(() -> Futures.forward(sent, result, Runnable::run));
      return null;
    }

    @Override
    public void fail(Throwable cause) {
      result.completeExceptionally(cause);
    }
  }
}
