package io.raftlog.internal.node;

import io.raftlog.NodeId;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.handles.ObservedReads;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.shared.ThreadSet;
import io.raftlog.internal.shared.Uninterruptibly;
import io.raftlog.internal.subscription.DeliveryThreads;
import io.raftlog.internal.subscription.PooledDeliveries;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.SliceFilter;
import io.raftlog.internal.support.TaskTimer;
import io.raftlog.internal.support.threads.CallbackQueue;
import io.raftlog.internal.support.threads.NodeTimer;
import io.raftlog.internal.support.threads.SharedCallbacks;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Gives a node or a client the system's clocks and real threads. Any thread may call this class.
 */
class SystemRuntime implements InstanceRuntime {
  /**
   * The maximum number of subscribers that are called concurrently; the others wait for a thread.
   */
  private static final int MAX_DELIVERY_THREADS = 256;

  /** The threads that closing joins last. */
  final ThreadSet threads = new ThreadSet();

  private final NodeTimer timer;
  private final Callbacks callbacks;
  private final PooledDeliveries deliveries;

  /** The built-in callback queue, or null if the application has supplied its own executor. */
  private final @Nullable CallbackQueue ownCallbacks;

  /** The thread that has called {@link #shutdown}. */
  private volatile @Nullable Thread closer;

  SystemRuntime(NodeId id, @Nullable Executor given) {
    this.timer = new NodeTimer(id);
    threads.add(timer.thread());
    if (given == null) {
      CallbackQueue queue = new CallbackQueue(id, timer::shutdown, threads);
      timer.repeat(() -> queue.watch(System.nanoTime()), CallbackQueue.WATCH_NANOS);
      this.ownCallbacks = queue;
      this.callbacks = queue;
    } else {
      SharedCallbacks shared = new SharedCallbacks(given, threads);
      timer.repeat(() -> shared.watch(System.nanoTime()), CallbackQueue.WATCH_NANOS);
      this.ownCallbacks = null;
      this.callbacks = shared;
    }
    this.deliveries =
        new PooledDeliveries(
            id, MAX_DELIVERY_THREADS, timer, threads.track(PooledDeliveries.threadsOf(id)));
  }

  @Override
  public TaskTimer timer() {
    return timer;
  }

  @Override
  public LongSupplier wallClock() {
    // Not a method reference, which would bypass the virtual clock of the thread tests.
    return () -> System.currentTimeMillis();
  }

  @Override
  public RandomGenerator newRandom() {
    return new SplittableRandom();
  }

  @Override
  public long nonce() {
    return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  }

  @Override
  public Callbacks callbacks() {
    return callbacks;
  }

  @Override
  public DeliveryThreads deliveries() {
    return deliveries;
  }

  @Override
  public CompletableFuture<ReadResult> readForConsumer(
      LogPort log,
      long offset,
      ReadOptions options,
      ReadLease lease,
      @Nullable SliceFilter filter) {
    return ObservedReads.read(log, offset, options, lease, filter);
  }

  @Override
  public void sleep(long nanos) {
    Uninterruptibly.await(() -> TimeUnit.NANOSECONDS.sleep(nanos));
  }

  @Override
  public void awaitDone(CompletableFuture<?> future) {
    Uninterruptibly.await(latchOf(future)::await);
  }

  @Override
  public boolean awaitDone(CompletableFuture<?> future, long timeoutNanos) {
    CountDownLatch done = latchOf(future);
    Uninterruptibly.await(
        () -> {
          var unused = done.await(timeoutNanos, TimeUnit.NANOSECONDS);
        });
    return future.isDone();
  }

  private static CountDownLatch latchOf(CompletableFuture<?> future) {
    CountDownLatch done = new CountDownLatch(1);
    var unused = future.whenComplete((value, thrown) -> done.countDown());
    return done;
  }

  @Override
  public void shutdown(Runnable lastCalls) {
    closer = Thread.currentThread();
    CloseSteps.runAll(deliveries::shutdown, lastCalls, this::endCallbacksAndTimer);
  }

  private void endCallbacksAndTimer() {
    if (callbacks instanceof SharedCallbacks shared) {
      timer.shutdown();
      shared.close();
    } else if (ownCallbacks != null) {
      ownCallbacks.close(); // The queue's last thread shuts the timer down.
    }
  }

  @Override
  public void awaitCallbacks() {
    if (!Thread.currentThread().equals(closer) && threads.containsCaller()) {
      return; // The closing thread is waiting for this thread.
    }
    if (ownCallbacks != null) {
      ownCallbacks.awaitEnd();
      if (ownCallbacks.tryShutdown()) {
        timer.shutdown();
      }
    }
    threads.awaitEnd();
  }
}
