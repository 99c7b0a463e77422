package io.raftlog.internal.node;

import io.raftlog.internal.replica.port.ReadPauses;
import io.raftlog.internal.support.Rounds;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * What a node needs in addition to a client: its event loop, and the threads for its storage, its
 * cluster agent and its state machines. Production uses {@link SystemNodeRuntime}. Thread-safe.
 */
public interface NodeRuntime extends InstanceRuntime {
  NodeSizes sizes();

  /** A thread-safe generator for numbers that must differ between all runs of all nodes. */
  RandomGenerator secureRandom();

  EventLoop loop();

  /**
   * Creates a thread whose rounds do not wait for the storage.
   *
   * @param round returns the longest pause before the next round, in nanoseconds
   */
  Rounds newRounds(String name, LongSupplier round);

  /** Creates a thread whose rounds may wait for the storage, and run only after a wake-up. */
  Rounds newStorageRounds(String name, Runnable round);

  /** Creates the thread that saves and loads the snapshots of one state machine. */
  ExecutorService newSnapshotThread(String machine);

  /** Creates the executor for the application's checks of client tokens, which may block. */
  ExecutorService newAccessChecks(int maxThreads);

  /** The executor that reads old entries for the application. It may reject a task. */
  Executor reads();

  /** Like {@link #reads}, for single entries that the key index has named. */
  Executor lookups();

  /** The pauses that throttle the tasks of {@link #reads}. */
  ReadPauses readPauses();

  /**
   * The executor that fetches entries ahead of {@link #reads}. It rejects a task that it cannot
   * start immediately.
   */
  Executor prefetches();

  /**
   * The executor that reads old entries for followers, trims and corruption scans. It may reject a
   * task.
   */
  Executor catchUpReads();

  /** The executor that fills and searches the key indexes. It may reject a task. */
  Executor keyIndexes();

  /**
   * Shuts down {@link #reads}, {@link #prefetches}, {@link #catchUpReads} and {@link #keyIndexes},
   * and waits a limited time for their tasks, which use the storage and complete futures.
   */
  void endReads();
}
