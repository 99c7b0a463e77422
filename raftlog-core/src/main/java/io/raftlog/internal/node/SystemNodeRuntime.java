package io.raftlog.internal.node;

import io.raftlog.NodeId;
import io.raftlog.internal.replica.port.ReadPauses;
import io.raftlog.internal.shared.IsolatedThreads;
import io.raftlog.internal.support.Rounds;
import io.raftlog.internal.support.threads.NodeThreads;
import io.raftlog.internal.support.threads.RoundThread;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Gives a node its real event loop and threads. Any thread may call this class. */
final class SystemNodeRuntime extends SystemRuntime implements NodeRuntime {
  private final NodeId id;
  private final NodeSizes sizes = NodeSizes.forProduction(Runtime.getRuntime().maxMemory());
  private final SecureRandom secureRandom = new SecureRandom();
  private final NodeLoop loop;
  private final ThreadPoolExecutor reads;
  private final ThreadPoolExecutor lookups;
  private final ThreadPoolExecutor prefetches;
  private final ThreadPoolExecutor catchUpReads;
  private final ThreadPoolExecutor keyIndexes;

  SystemNodeRuntime(NodeConfig config) {
    super(config.id(), config.callbacks());
    this.id = config.id();
    this.loop = new NodeLoop(id, config.transport()::send);
    this.reads = threads.track(NodeThreads.blockingReads(id));
    this.lookups = threads.track(NodeThreads.lookups(id));
    this.prefetches = threads.track(NodeThreads.prefetches(id));
    this.catchUpReads = threads.track(NodeThreads.catchUpReads(id));
    this.keyIndexes = threads.track(NodeThreads.keyIndexes(id));
  }

  @Override
  public NodeSizes sizes() {
    return sizes;
  }

  @Override
  public RandomGenerator secureRandom() {
    return secureRandom;
  }

  @Override
  public EventLoop loop() {
    return loop;
  }

  @Override
  public Rounds newRounds(String name, LongSupplier round) {
    return new RoundThread(
        threads.track(task -> new IsolatedThreads().nonBlocking(task, name)), round);
  }

  @Override
  public Rounds newStorageRounds(String name, Runnable round) {
    return newRounds(
        name,
        () -> {
          round.run();
          return Long.MAX_VALUE;
        });
  }

  @Override
  public ExecutorService newSnapshotThread(String machine) {
    return threads.track(NodeThreads.snapshots(machine));
  }

  @Override
  public ExecutorService newAccessChecks(int maxThreads) {
    return threads.track(NodeThreads.accessChecks(id, maxThreads));
  }

  @Override
  public Executor reads() {
    return task -> NodeThreads.executeOrReject(reads, task);
  }

  @Override
  public Executor lookups() {
    return task -> NodeThreads.executeOrReject(lookups, task);
  }

  /**
   * Returns pauses in which a thread sleeps only while no other read is queued, because otherwise a
   * large number of readers would never catch up.
   */
  @Override
  public ReadPauses readPauses() {
    return new ReadPauses() {
      @Override
      public long nowNanos() {
        return System.nanoTime();
      }

      @Override
      public void pause(long nanos) {
        if (reads.getQueue().isEmpty()) {
          LockSupport.parkNanos(nanos);
        }
      }
    };
  }

  @Override
  public Executor prefetches() {
    return task -> NodeThreads.executeOrReject(prefetches, task);
  }

  @Override
  public Executor catchUpReads() {
    return task -> NodeThreads.executeOrReject(catchUpReads, task);
  }

  @Override
  public Executor keyIndexes() {
    return task -> NodeThreads.executeOrReject(keyIndexes, task);
  }

  @Override
  public void endReads() {
    keyIndexes.shutdown();
    NodeThreads.awaitEnd(keyIndexes);
    catchUpReads.shutdown();
    reads.shutdown();
    lookups.shutdown();
    prefetches.shutdown();
    NodeThreads.awaitEnd(catchUpReads, reads, lookups, prefetches);
  }
}
