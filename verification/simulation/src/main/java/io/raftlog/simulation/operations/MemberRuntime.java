package io.raftlog.simulation.operations;

import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.events.MemberEvents;
import io.raftlog.internal.node.EventLoop;
import io.raftlog.internal.node.NodeRuntime;
import io.raftlog.internal.node.NodeSizes;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.port.ReadPauses;
import io.raftlog.internal.support.Rounds;
import io.raftlog.internal.support.SliceFilter;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.SimulatedThreads;
import io.raftlog.simulation.cluster.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Gives a node its simulated event loop and threads, and small sizes. Owned by the run's thread.
 */
final class MemberRuntime extends ProcessRuntime implements NodeRuntime {
  /**
   * The minimum size of an entry to compress. It is far lower than in production, because simulated
   * entries are short.
   */
  private static final int MIN_COMPRESSED_BYTES = 256;

  private static final long HEAP_BYTES = 1L << 30;

  private final NodeSizes sizes;
  private final SimulatedLoop loop;
  private final SimulatedThreads storageThread;
  private final SimulatedPool reads;
  private final SimulatedPool catchUpReads;
  private final SimulatedPool keyIndexes;
  private final int maxReadRecords;
  private final Server server;

  /** The reader threads that can block, by name. They exist only once the disk is slow. */
  private final Map<String, SimulatedThreads> slowReaders = new TreeMap<>();

  MemberRuntime(World world, Site site, NodeProcess process) {
    super(world, site, process);
    this.server = process.server;
    Settings.ReplicaSettings drawn = world.settings.replica();
    // Small pages end inside atomic appends.
    int pageRecords =
        random.nextBoolean() ? (int) random.between(2, 8) : MemberEvents.INDEX_PAGE_RECORDS;
    // A small threshold makes wiped nodes also load the catalog from a snapshot.
    long catalogSnapshotBytes = random.logUniform(1 << 10, 1 << 18);
    this.sizes =
        new NodeSizes(
            HEAP_BYTES,
            drawn.cacheBytes(),
            drawn.checkpointBytes(),
            MIN_COMPRESSED_BYTES,
            site.recentKeys,
            pageRecords,
            catalogSnapshotBytes);
    this.loop = new SimulatedLoop(this, process);
    this.storageThread = newThread();
    this.reads = new SimulatedPool(newThread()::callBackLater);
    this.catchUpReads = new SimulatedPool(newThread()::callBackLater);
    long indexNanos = world.drawThreadLatency(random, Site.MILLI / 10, 20 * Site.MILLI);
    this.keyIndexes = new SimulatedPool(task -> timer().execute(task, random.nextLong(indexNanos)));
    this.maxReadRecords = (int) random.logUniform(4, 200);
  }

  /** Whether startup, reconciliation or shutdown is in progress. */
  boolean isUsingStorage() {
    return isInCall() || storageThread.isBusy();
  }

  /**
   * Limits reads to a few records, so that the slices drift apart. Reads on clients are not
   * limited, because they must be able to saturate their links.
   */
  @Override
  public CompletableFuture<ReadResult> readForConsumer(
      LogPort log,
      long offset,
      ReadOptions options,
      ReadLease lease,
      @Nullable SliceFilter filter) {
    ReadOptions fewer = options.withMaxRecords((int) random.between(1, maxReadRecords));
    return super.readForConsumer(log, offset, fewer, lease, filter);
  }

  @Override
  public NodeSizes sizes() {
    return sizes;
  }

  @Override
  public RandomGenerator secureRandom() {
    return random;
  }

  @Override
  public EventLoop loop() {
    return loop;
  }

  @Override
  public Rounds newRounds(String name, LongSupplier round) {
    return SimulatedRounds.nonBlocking(this, round);
  }

  @Override
  public Rounds newStorageRounds(String name, Runnable round) {
    return SimulatedRounds.blocking(this, storageThread, round);
  }

  @Override
  public ExecutorService newSnapshotThread(String machine) {
    return new SimulatedPool(newThread()::inBackground);
  }

  @Override
  public ExecutorService newAccessChecks(int maxThreads) {
    return new SimulatedPool(check -> timer().execute(check, site.tokenCheckNanos));
  }

  @Override
  public Executor reads() {
    return readerThread("reads");
  }

  @Override
  public Executor lookups() {
    return readerThread("lookups");
  }

  private Executor readerThread(String name) {
    return task -> {
      if (server.readNanos == 0) {
        reads.execute(task);
      } else {
        slowReaders.computeIfAbsent(name, any -> newThread()).inBackground(task);
      }
    };
  }

  /** Whether the caller is a reader thread that must wait for {@link Server#readNanos}. */
  boolean isSlowReader() {
    return slowReaders.values().stream().anyMatch(SimulatedThreads::isBackground);
  }

  @Override
  public ReadPauses readPauses() {
    return ReadPauses.NONE;
  }

  @Override
  public Executor prefetches() {
    return Runnable::run; // Never used, because the clock of the reads does not advance.
  }

  @Override
  public Executor catchUpReads() {
    return catchUpReads;
  }

  @Override
  public Executor keyIndexes() {
    return keyIndexes;
  }

  @Override
  public void endReads() {
    for (SimulatedPool pool : List.of(keyIndexes, catchUpReads, reads)) {
      pool.shutdown();
      waitWhile(() -> !pool.isTerminated());
    }
  }
}
