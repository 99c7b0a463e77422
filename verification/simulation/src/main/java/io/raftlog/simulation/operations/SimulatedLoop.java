package io.raftlog.simulation.operations;

import io.raftlog.internal.node.EventLoop;
import io.raftlog.internal.node.schedule.Scheduler;
import io.raftlog.internal.node.schedule.Slot;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.port.LogDroppedException;
import io.raftlog.simulation.cluster.SimulatedThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node's production scheduler on a simulated thread, and traces the logs that the node opens
 * and deletes. Owned by the run's thread.
 */
final class SimulatedLoop implements EventLoop {
  private final ProcessRuntime runtime;
  private final NodeProcess process;
  private final SimulatedThreads thread;
  private final Scheduler scheduler;
  private boolean isClosing;
  private boolean hasEnded;

  SimulatedLoop(ProcessRuntime runtime, NodeProcess process) {
    this.runtime = runtime;
    this.process = process;
    this.thread = runtime.newThread();
    this.scheduler =
        new Scheduler(process.id(), process.transport::send, process::nowNanos, thread::wakeUp);
  }

  @Override
  public Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public void start(@Nullable Executor transportThread) {
    thread.repeat(this::runRound);
    thread.wakeUp();
  }

  private long runRound() {
    scheduler.runRound();
    process.checks.afterRound();
    if (isClosing && scheduler.isClosed()) {
      hasEnded = true;
      thread.repeat(null);
    }
    return scheduler.nextDeadlineNanos() - process.nowNanos();
  }

  @Override
  public void add(Slot slot, Replica replica) {
    process.checks.onOpen(replica);
    scheduler.add(slot, replica);
    thread.wakeUp();
    if (runtime.site.indexedLogs.contains(replica.config().logId())) {
      runtime.site.indexedReplicas.add(replica);
    }
    process.trace("open", replica.config().storageId());
  }

  @Override
  public void remove(Replica replica, LogDroppedException cause) {
    scheduler.remove(replica, cause);
    process.trace("delete", replica.config().storageId());
  }

  @Override
  public Optional<String> probeLentThread() {
    return Optional.empty();
  }

  /** Returns zero, because a round takes no virtual time. */
  @Override
  public Duration delay() {
    return Duration.ZERO;
  }

  @Override
  public void beginClose() {
    isClosing = true;
    scheduler.beginClose();
    thread.wakeUp();
  }

  @Override
  public void awaitEnd() {
    runtime.waitWhile(() -> !hasEnded);
  }
}
