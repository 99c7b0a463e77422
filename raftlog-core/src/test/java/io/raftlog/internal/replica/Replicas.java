package io.raftlog.internal.replica;

import io.raftlog.internal.format.wire.WireCodec;
import io.raftlog.internal.replica.log.Journal;
import io.raftlog.internal.replica.memory.MemoryBudget;
import io.raftlog.internal.replica.port.ReadPauses;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.replica.port.ReplicaPorts;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageListener;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Creates replicas that can reach no peer, and that the test's thread drives. */
final class Replicas {
  private Replicas() {}

  /** Creates an isolated replica on empty in-memory storage, started at time 0. */
  static Replica lonely(ReplicaConfig config, SplittableRandom random) {
    MemoryStorage storage = new MemoryStorage();
    storage.open("cluster", config.core().self());
    return lonely(config, random, listener -> storage.openLog(config.logId(), listener));
  }

  /** Creates an isolated replica that recovers from the given storage. */
  static Replica lonely(
      ReplicaConfig config,
      SplittableRandom random,
      Function<StorageListener, LogStorage> openedStorage) {
    return lonely(config, random, openedStorage, Callbacks.onOneThread(Runnable::run));
  }

  /** Creates an isolated replica that completes futures through {@code callbacks}. */
  static Replica lonely(
      ReplicaConfig config,
      SplittableRandom random,
      Function<StorageListener, LogStorage> openedStorage,
      Callbacks callbacks) {
    return lonely(config, random, openedStorage, callbacks, () -> 1);
  }

  /** Creates an isolated replica with the given wall clock. */
  static Replica lonely(
      ReplicaConfig config,
      SplittableRandom random,
      Function<StorageListener, LogStorage> openedStorage,
      Callbacks callbacks,
      LongSupplier wallMillis) {
    return lonely(config, random, openedStorage, callbacks, wallMillis, MemoryBudget.unlimited());
  }

  /** Creates an isolated replica with the given wall clock and memory budget. */
  static Replica lonely(
      ReplicaConfig config,
      SplittableRandom random,
      Function<StorageListener, LogStorage> openedStorage,
      Callbacks callbacks,
      LongSupplier wallMillis,
      MemoryBudget memory) {
    Journal journal = new Journal(() -> {});
    LogStorage log = openedStorage.apply(journal);
    ReplicaPorts ports =
        new ReplicaPorts(
            (to, frame) -> {},
            log,
            callbacks,
            Runnable::run,
            Runnable::run,
            wallMillis,
            random,
            () -> {},
            Map::of,
            () -> false,
            memory,
            ReadPauses.NONE,
            Runnable::run);
    return new Replica(config, new WireCodec(), ports, journal, 0);
  }
}
