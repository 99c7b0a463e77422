package io.raftlog.internal.node;

import io.raftlog.NodeClosedException;
import io.raftlog.NodeId;
import io.raftlog.internal.consumer.Consumers;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.shared.NonBlockingThread;
import io.raftlog.internal.subscription.Subscriptions;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.TaskTimer;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the subscribers of a node or a client, and ends all calls into the application when that
 * instance closes. Any thread may call this class.
 */
final class ApiThreads {
  private static final Logger LOG = LoggerFactory.getLogger(ApiThreads.class);

  final TaskTimer timer;
  final Callbacks callbacks;
  final Subscriptions subscriptions;

  private final NodeId id;
  private final InstanceRuntime runtime;

  ApiThreads(NodeId id, InstanceRuntime runtime) {
    this.id = id;
    this.runtime = runtime;
    this.timer = runtime.timer();
    this.callbacks = runtime.callbacks();
    this.subscriptions = new Subscriptions(runtime.deliveries());
  }

  /** Lets consumers commit and release their slices while the logs are still running. Blocks. */
  void endConsumers(Consumers consumers, NodeClosedException cause) {
    CompletableFuture<Void> ended = consumers.beginClose(cause);
    if (!NonBlockingThread.isCurrent() && !runtime.awaitDone(ended, Timings.NODE_CLOSE_NANOS)) {
      LOG.warn(
          "node={} is closing before its consumers have finished and released their slices, which needs a majority; any uncommitted records will be redelivered",
          id);
    }
  }

  /**
   * Ends the subscriptions, then runs {@code lastCalls}, which may still complete futures, and
   * finally shuts down the threads.
   */
  void release(NodeClosedException cause, Runnable lastCalls) {
    CloseSteps.runAll(() -> subscriptions.close(cause), () -> runtime.shutdown(lastCalls));
  }
}
