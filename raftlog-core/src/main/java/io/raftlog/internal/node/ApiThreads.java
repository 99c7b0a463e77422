package io.raftlog.internal.node;

import io.raftlog.NodeClosedException;
import io.raftlog.NodeId;
import io.raftlog.internal.handles.consume.Consumers;
import io.raftlog.internal.handles.consume.call.Timings;
import io.raftlog.internal.handles.subscription.PooledDeliveries;
import io.raftlog.internal.handles.subscription.Subscriptions;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.NonBlockingThread;
import io.raftlog.internal.support.threads.CallbackQueue;
import io.raftlog.internal.support.threads.NodeThreads;
import io.raftlog.internal.support.threads.NodeTimer;
import io.raftlog.internal.support.threads.SharedCallbacks;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the threads on which a node or a client calls its application, and the timer thread. Any
 * thread may call this class.
 */
final class ApiThreads {
  private static final Logger LOG = LoggerFactory.getLogger(ApiThreads.class);

  /**
   * The maximum number of subscribers that are called concurrently; the others wait for a thread.
   */
  private static final int MAX_DELIVERY_THREADS = 256;

  final NodeTimer timer;
  final Callbacks callbacks;
  final Subscriptions subscriptions;

  private final NodeId id;
  private final PooledDeliveries deliveries;

  /** The built-in callback queue, or null if the application has supplied its own executor. */
  private final @Nullable CallbackQueue ownCallbacks;

  ApiThreads(NodeId id, @Nullable Executor given) {
    this.id = id;
    this.timer = new NodeTimer(id);
    if (given == null) {
      CallbackQueue queue = new CallbackQueue(id, timer::shutdown);
      timer.repeat(() -> queue.watch(System.nanoTime()), CallbackQueue.WATCH_NANOS);
      this.ownCallbacks = queue;
      this.callbacks = queue;
    } else {
      SharedCallbacks shared = new SharedCallbacks(given);
      timer.repeat(() -> shared.watch(System.nanoTime()), CallbackQueue.WATCH_NANOS);
      this.ownCallbacks = null;
      this.callbacks = shared;
    }
    this.deliveries = new PooledDeliveries(id, MAX_DELIVERY_THREADS, timer);
    this.subscriptions = new Subscriptions(deliveries);
  }

  /** Lets consumers commit and release their slices while the logs are still running. Blocks. */
  void endConsumers(Consumers consumers, NodeClosedException cause) {
    CountDownLatch done = new CountDownLatch(1);
    var unused = consumers.beginClose(cause).thenRun(done::countDown);
    if (!NonBlockingThread.isCurrent()) {
      NodeThreads.uninterruptibly(
          () -> {
            if (!done.await(Timings.NODE_CLOSE_NANOS, TimeUnit.NANOSECONDS)) {
              LOG.warn(
                  "node={} is closing before its consumers have finished and committed; their last records will be redelivered",
                  id);
            }
          });
    }
  }

  /**
   * Ends the subscriptions, then runs {@code lastCalls}, which may still complete futures, and
   * finally shuts down the threads.
   */
  void release(NodeClosedException cause, Runnable lastCalls) {
    subscriptions.close(cause);
    deliveries.shutdown();
    lastCalls.run();
    if (ownCallbacks == null) {
      timer.shutdown();
    } else {
      ownCallbacks.close(); // The queue's last thread shuts the timer down.
    }
  }

  /** Waits a limited time for the queued callbacks to run. */
  void awaitCallbacks() {
    if (ownCallbacks != null) {
      ownCallbacks.awaitEnd();
    }
  }
}
