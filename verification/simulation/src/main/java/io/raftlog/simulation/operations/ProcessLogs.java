package io.raftlog.simulation.operations;

import io.raftlog.LogFailedException;
import io.raftlog.LogOptions;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import io.raftlog.internal.cluster.LogHost;
import io.raftlog.internal.core.state.CoreConfig;
import io.raftlog.internal.core.state.MemberPlan;
import io.raftlog.internal.events.MemberEvents;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.wire.WireCodec;
import io.raftlog.internal.handles.CapacityWaiters;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.handles.subscription.Subscriptions;
import io.raftlog.internal.machine.MachineLog;
import io.raftlog.internal.machine.ReplicatedMachine;
import io.raftlog.internal.machine.RequestHeap;
import io.raftlog.internal.node.schedule.Scheduler;
import io.raftlog.internal.node.schedule.Slot;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.Journal;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.memory.HeapShares;
import io.raftlog.internal.replica.memory.MemoryBudget;
import io.raftlog.internal.replica.port.LogDroppedException;
import io.raftlog.internal.replica.port.ReadPauses;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.replica.port.ReplicaPorts;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.SimulatedThreads;
import io.raftlog.simulation.cluster.World;
import io.raftlog.spi.LogStorage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The logs of one process, run by the production scheduler on simulated threads. */
final class ProcessLogs implements LogHost {

  /**
   * The minimum size of an entry to compress. It is far lower than in production, because simulated
   * entries are short.
   */
  private static final int MIN_COMPRESSED_BYTES = 256;

  private static final long HEAP_BYTES = 1L << 30;
  private static final long CLOSE_POLL_NANOS = 10_000_000;
  private static final long STALL_NANOS = 2 * Site.SECOND;

  final Scheduler scheduler;
  final WireCodec codec = new WireCodec();
  final Callbacks callbacks;

  private final World world;
  private final Site site;
  private final NodeProcess process;
  private final SeededRandom random;
  private final SimulatedThreads loop;
  private final SimulatedThreads machineThreads;
  private final Map<String, Replica> replicas = new TreeMap<>();
  private final Map<String, LogStorage> storages = new TreeMap<>();
  private final Map<Replica, NodeLog> apis = new LinkedHashMap<>();
  private final Map<Replica, MemberEvents> events = new LinkedHashMap<>();
  private @Nullable ReplicatedMachine<?> catalog;
  private boolean isClosed;

  /** The tasks that wait for the stuck callback executor; null while it works. */
  private @Nullable List<Runnable> stuckCallbacks;

  private long stuckSinceNanos;

  ProcessLogs(World world, Site site, NodeProcess process) {
    this.world = world;
    this.site = site;
    this.process = process;
    this.random = world.newRandom();
    this.loop = new SimulatedThreads(world, process, () -> false);
    this.machineThreads = new SimulatedThreads(world, process, () -> false);
    this.callbacks =
        new Callbacks() {
          @Override
          public void executeAll(List<Runnable> tasks) {
            callBack(() -> tasks.forEach(Runnable::run));
          }

          @Override
          public boolean isStalled() {
            return stuckCallbacks != null && world.now() - stuckSinceNanos >= STALL_NANOS;
          }
        };
    this.scheduler =
        new Scheduler(
            process.self.node(), process.transport::send, process::nowNanos, loop::wakeUp);
  }

  private void callBack(Runnable task) {
    if (stuckCallbacks == null) {
      loop.callBackLater(task);
    } else {
      stuckCallbacks.add(task);
    }
  }

  /** Stops the callback executor, and returns the action that lets it continue. */
  Runnable blockCallbacks() {
    List<Runnable> waiting = new ArrayList<>();
    stuckCallbacks = waiting;
    stuckSinceNanos = world.now();
    return () -> {
      stuckCallbacks = null;
      waiting.forEach(loop::callBackLater);
    };
  }

  void startLoop() {
    loop.repeat(
        () -> {
          scheduler.runRound();
          return scheduler.nextDeadlineNanos() - process.nowNanos();
        });
    loop.wakeUp();
  }

  @Override
  public void open(
      String logId,
      String storageId,
      LogOptions options,
      MemberPlan plan,
      Consumer<Replica> prepare) {
    if (isClosed) {
      throw new NodeClosedException(process.session() + " is closed");
    }
    Violation.unless(!replicas.containsKey(logId), "OpenedOnce", () -> logId + " is open already");
    Slot slot = scheduler.newSlot();
    Journal journal = new Journal(slot::wakeUp);
    LogStorage storage = process.storage.openLog(storageId, journal);
    ReplicaPorts ports =
        new ReplicaPorts(
            process.transport::send,
            storage,
            callbacks,
            loop::callBackLater,
            loop::callBackLater,
            process::wallMillis,
            random.fork(),
            slot::wakeUp,
            process.transport::connections,
            () -> false,
            MemoryBudget.unlimited(),
            ReadPauses.NONE);
    Replica replica =
        new Replica(
            config(logId, storageId, options, plan), codec, ports, journal, process.nowNanos());
    apis.put(replica, newApi(replica, options));
    prepare.accept(replica);
    scheduler.add(slot, replica);
    events.put(replica, newEvents((ReplicaBackend) api(replica).backend()));
    loop.wakeUp();
    replicas.put(logId, replica);
    storages.put(logId, storage);
    process.trace("open", storageId);
  }

  private NodeLog newApi(Replica replica, LogOptions options) {
    ProcessDeliveries threads = process.deliveries;
    HeapShares heap = new HeapShares(List.of(options), HEAP_BYTES);
    return new NodeLog(
        process.self.node(),
        new ReplicaBackend(replica, options, heap, threads, callbacks),
        new Subscriptions(threads),
        callbacks,
        threads,
        new CapacityWaiters(),
        process.consumers);
  }

  private MemberEvents newEvents(ReplicaBackend log) {
    ProcessDeliveries timer = process.deliveries;
    if (!site.indexedLogs.contains(log.logId())) {
      return MemberEvents.unindexed(log, process.storage, timer);
    }
    site.indexedReplicas.add(log.replica());
    long latencyNanos = random.logUniform(Site.MILLI / 10, 20 * Site.MILLI);
    // Small pages end inside atomic appends.
    int pageRecords =
        random.nextBoolean() ? (int) random.between(2, 8) : MemberEvents.INDEX_PAGE_RECORDS;
    return MemberEvents.indexed(
        log,
        process.storage,
        task -> timer.execute(task, random.nextLong(latencyNanos)),
        timer,
        pageRecords);
  }

  MemberEvents events(Replica replica) {
    return Objects.requireNonNull(events.get(replica));
  }

  /** The public API of a replica, even if its log has been deleted. */
  NodeLog api(Replica replica) {
    return Objects.requireNonNull(apis.get(replica));
  }

  private ReplicaConfig config(
      String logId, String storageId, LogOptions options, MemberPlan plan) {
    Settings.ReplicaSettings drawn = world.settings.replica();
    CoreConfig core =
        new CoreConfig(
            process.self.node(),
            process.self.incarnation(),
            plan,
            options.electionTimeout().toNanos(),
            options.heartbeatInterval().toNanos(),
            1 << 20,
            16 << 20,
            256,
            options.maxInFlightBytes(),
            new LogSettings(options.maxProducers(), options.producerExpiry().toNanos()),
            process.leadsOnlyIfItMust);
    return new ReplicaConfig(
        logId,
        storageId,
        core,
        process.startNanos,
        options.appendTimeout().toNanos(),
        options.maxBatchBytes(),
        options.maxInFlightBytes(),
        options.maxInFlightAppends(),
        options.maxWaitingReads(),
        drawn.cacheBytes(),
        drawn.checkpointBytes(),
        options.retention(),
        options.compression(),
        MIN_COMPRESSED_BYTES,
        site.recentKeys);
  }

  @Override
  public void delete(String storageId) {
    for (Replica replica : List.copyOf(replicas.values())) {
      if (replica.config().storageId().equals(storageId)) {
        replicas.remove(replica.config().logId());
        LogDroppedException cause = new LogDroppedException("it was deleted");
        events(replica)
            .close(
                new LogFailedException(
                    RaftLogException.Fate.NOT_APPENDED, storageId + " was deleted", cause));
        scheduler.remove(replica, cause);
      }
    }
    var unused = process.storage.deleteLog(storageId);
    process.trace("delete", storageId);
  }

  @Override
  public void close() {
    isClosed = true;
    scheduler.beginClose();
    loop.wakeUp();
    while (!scheduler.isClosed()) {
      process.block(CLOSE_POLL_NANOS);
    }
    NodeClosedException cause = new NodeClosedException(process.session() + " is closed");
    events.values().forEach(log -> log.close(cause));
    if (catalog != null) {
      catalog.close();
    }
  }

  /** The durable entries of a log. In a cluster that has settled they are the committed ones. */
  List<LogEntry> entries(String logId) {
    return LogEntry.read(Objects.requireNonNull(storages.get(logId)), 1, Integer.MAX_VALUE);
  }

  /** Ends the real threads, because the process has ended. */
  void unwind() {
    machineThreads.unwind();
  }

  @Override
  public Stream<Replica> replicas() {
    return List.copyOf(replicas.values()).stream();
  }

  @Override
  public Optional<Replica> replica(String logId) {
    return Optional.ofNullable(replicas.get(logId));
  }

  @Override
  public Optional<RaftLog> log(String logId) {
    return replica(logId).map(this::api);
  }

  @Override
  public <S extends StateMachine> Replicated<S> replicated(
      String logId, Supplier<S> factory, StateOptions options) {
    MachineLog log =
        new MachineLog(
            replica(logId).orElseThrow(),
            LogOptions.DEFAULT_MAX_PAYLOAD_BYTES,
            callbacks,
            machineThreads);
    // Use a small snapshot threshold, so that wiped nodes also load the catalog from a snapshot.
    StateOptions drawn = options.withSnapshotBytes(random.logUniform(1 << 10, 1 << 18));
    ReplicatedMachine<S> machine =
        new ReplicatedMachine<>(log, factory, drawn, new RequestHeap(Long.MAX_VALUE));
    machineThreads.repeat(
        () -> {
          long pauseNanos = machine.doWork();
          if (machine.hasEnded()) {
            machineThreads.repeat(null);
          }
          return pauseNanos;
        });
    machineThreads.wakeUp();
    catalog = machine;
    return machine;
  }
}
