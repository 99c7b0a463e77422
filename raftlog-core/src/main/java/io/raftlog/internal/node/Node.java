package io.raftlog.internal.node;

import io.raftlog.LogBackup;
import io.raftlog.LogOptions;
import io.raftlog.LogStatus;
import io.raftlog.NodeClosedException;
import io.raftlog.NodeId;
import io.raftlog.NodeStartException;
import io.raftlog.RaftLog;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import io.raftlog.internal.backup.LogExport;
import io.raftlog.internal.core.state.CoreConfig;
import io.raftlog.internal.entry.LogSettings;
import io.raftlog.internal.log.Journal;
import io.raftlog.internal.machine.MachineLog;
import io.raftlog.internal.machine.ReplicatedMachine;
import io.raftlog.internal.port.Callbacks;
import io.raftlog.internal.port.ReplicaConfig;
import io.raftlog.internal.port.ReplicaPorts;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.subscription.Subscriptions;
import io.raftlog.internal.wire.WireCodec;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.TransportContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node: its storage, its transport, its threads, and a replica for each of its logs. Any
 * thread.
 */
public final class Node {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  /** Most bytes of entries in one message to a follower: 1 MiB, one fsync's worth. */
  private static final int MAX_APPEND_BYTES = 1 << 20;

  /** Most messages with entries on their way to one follower. */
  private static final int MAX_FOLLOWER_REQUESTS = 256;

  /**
   * Bytes of entries between two checkpoints, which are about the most that a restart replays: 32
   * MiB, well below a second. With many producers it is twelve times the size of the tables.
   */
  private static final long CHECKPOINT_BYTES = 32L << 20;

  /** Most subscribers of a node that are called at the same time; others wait for a thread. */
  private static final int MAX_DELIVERY_THREADS = 256;

  /**
   * Random bits at the end of a session. Before them are milliseconds since 1970, which fit for two
   * more centuries.
   */
  private static final int SESSION_RANDOM_BITS = 20;

  private final NodeConfig config;
  private final NodeLoop loop;
  private final WireCodec codec = new WireCodec();
  private final Map<String, Replica> replicas = new TreeMap<>();
  private final Map<String, NodeLog> logs = new TreeMap<>();
  private final Map<String, MachineThreads> machines = new ConcurrentHashMap<>();
  private final HeapShares heap;
  private final ThreadPoolExecutor blockingReads;
  private final ThreadPoolExecutor catchUpReads;
  private final NodeTimer timer;
  private final Room room = new Room();

  /** Null when the application has given an executor. */
  private final @Nullable CallbackQueue ownCallbacks;

  private final Callbacks callbacks;
  private final PooledDeliveries deliveries;
  private final Subscriptions subscriptions;
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * Transport and storage, once they are open: this node closes only these. One that refused to
   * open has closed itself. One that this node did not try to open may belong to another node, by a
   * mistake of the application, and that node must keep it.
   */
  private final Set<AutoCloseable> opened = Collections.newSetFromMap(new IdentityHashMap<>());

  private final CountDownLatch released = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);

  private Node(NodeConfig config) {
    this.config = config;
    this.loop = new NodeLoop(config.id());
    this.heap = new HeapShares(config.logs().values(), Runtime.getRuntime().maxMemory());
    this.blockingReads = NodeThreads.blockingReads(config.id());
    this.catchUpReads = NodeThreads.catchUpReads(config.id());
    this.timer = new NodeTimer(config.id());
    Executor given = config.callbacks();
    if (given == null) {
      CallbackQueue queue = new CallbackQueue(config.id(), timer::shutdown);
      timer.repeat(() -> queue.watch(System.nanoTime()), CallbackQueue.WATCH_NANOS);
      this.ownCallbacks = queue;
      this.callbacks = queue;
    } else {
      SharedCallbacks shared = new SharedCallbacks(given);
      timer.repeat(() -> shared.watch(System.nanoTime()), CallbackQueue.WATCH_NANOS);
      this.ownCallbacks = null;
      this.callbacks = shared;
    }
    this.deliveries = new PooledDeliveries(config.id(), MAX_DELIVERY_THREADS, timer);
    this.subscriptions = new Subscriptions(deliveries);
  }

  /**
   * Starts a node: opens its storage, recovers its logs, and joins the network. Blocks until it
   * listens; does not wait for a leader.
   *
   * @param config its parts and options; transport and storage belong to the node from now on
   * @throws io.raftlog.NodeStartException when it cannot start; everything that was opened is
   *     closed again
   */
  public static Node start(NodeConfig config) {
    try {
      return startOnce(config);
    } catch (NodeStartException e) {
      NodeStorage empty = replacement(config, e).orElseThrow(() -> e);
      LOG.error(
          "node={} sets its damaged data aside, and fetches its logs from the other members; check its disk",
          config.id(),
          e);
      return startOnce(config.with(empty));
    }
  }

  /** With fewer than three members, the others are no majority that could re-admit this node. */
  private static Optional<NodeStorage> replacement(NodeConfig config, NodeStartException failure) {
    if (failure.reason() != NodeStartException.Reason.CORRUPTED || config.members().size() < 3) {
      return Optional.empty();
    }
    try {
      return config.storage().replaceDamaged();
    } catch (StorageException e) {
      failure.addSuppressed(e);
      return Optional.empty();
    }
  }

  private static Node startOnce(NodeConfig config) {
    Node node = new Node(config);
    try {
      node.open();
      return node;
    } catch (Throwable e) {
      node.release();
      throw e;
    }
  }

  private void open() {
    UUID incarnation = config.storage().open(config.clusterId(), config.id());
    opened.add(config.storage());
    String damagedData = config.storage().damagedData().orElse(null);
    if (damagedData != null) {
      LOG.warn(
          "node={} keeps damaged data in {}: delete it when this node is ready",
          config.id(),
          damagedData);
    }
    // Higher than that of an earlier start of this node, unless the clock was put back. Never
    // negative, however wrong the clock is.
    long session =
        ((System.currentTimeMillis() << SESSION_RANDOM_BITS) & Long.MAX_VALUE)
            | new SecureRandom().nextInt(1 << SESSION_RANDOM_BITS);
    config.logs().forEach((logId, options) -> openLog(logId, options, incarnation, session));
    config
        .transport()
        .start(
            new TransportContext(config.clusterId(), config.id(), incarnation, config.members()),
            new FrameRouter(config.id(), codec, replicas, damagedData));
    opened.add(config.transport());
    loop.start(List.copyOf(replicas.values()), config.transport().frameThread().orElse(null));
    LOG.info(
        "node={} cluster={} started: address={} incarnation={} logs={}",
        config.id(),
        config.clusterId(),
        config.members().get(config.id()),
        incarnation,
        config.logs().keySet());
  }

  private void openLog(String logId, LogOptions options, UUID incarnation, long session) {
    Journal journal = new Journal(loop::wakeUp);
    LogStorage storage = config.storage().openLog(logId, journal);
    ReplicaPorts ports =
        new ReplicaPorts(
            config.transport()::send,
            storage,
            callbacks,
            task -> NodeThreads.executeOrRefuse(blockingReads, task),
            task -> NodeThreads.executeOrRefuse(catchUpReads, task),
            System::currentTimeMillis,
            new SplittableRandom(),
            loop::wakeUp,
            config.transport()::connections,
            heap.budget());
    Replica replica =
        new Replica(
            replicaConfig(logId, options, incarnation, session),
            codec,
            ports,
            journal,
            System.nanoTime());
    replicas.values().forEach(Replica::makeRoom); // for the entries that this one has replayed
    replicas.put(logId, replica);
    logs.put(
        logId,
        new NodeLog(
            config.id(),
            logId,
            options,
            replica,
            subscriptions,
            callbacks,
            heap.maxWaitingBytes(options),
            timer,
            room.anotherLine()));
  }

  private ReplicaConfig replicaConfig(
      String logId, LogOptions options, UUID incarnation, long session) {
    CoreConfig core =
        new CoreConfig(
            config.id(),
            incarnation,
            List.copyOf(config.members().keySet()),
            options.electionTimeout().toNanos(),
            options.heartbeatInterval().toNanos(),
            MAX_APPEND_BYTES,
            heap.maxFollowerBytes(),
            MAX_FOLLOWER_REQUESTS,
            options.maxInFlightBytes(),
            new LogSettings(options.maxProducers(), options.producerExpiry().toNanos()));
    return new ReplicaConfig(
        logId,
        core,
        session,
        options.appendTimeout().toNanos(),
        options.maxBatchBytes(),
        options.maxInFlightBytes(),
        options.maxInFlightAppends(),
        options.maxWaitingReads(),
        options.cacheBytes(),
        CHECKPOINT_BYTES,
        options.retention());
  }

  /** One of the node's logs, or null if no such log was configured. */
  public @Nullable RaftLog log(String logId) {
    return logs.get(logId);
  }

  public Set<String> logIds() {
    return Collections.unmodifiableSet(new TreeSet<>(logs.keySet()));
  }

  /** Exports a configured log on the calling thread; see {@link LogBackup#export}. */
  public LogBackup export(String logId, Path file) throws IOException {
    NonBlockingThread.checkMayWait();
    Replica replica = Objects.requireNonNull(replicas.get(logId));
    return LogExport.ofRunning(
        replica.trims().holds(),
        () -> !closed.get() && replica.status().failure().isEmpty(),
        logId,
        file);
  }

  /** Starts a state machine on a configured log. */
  public <S extends StateMachine> Replicated<S> replicated(
      String logId, Supplier<S> factory, StateOptions options) {
    MachineThreads threads =
        new MachineThreads("raftlog-" + id() + "-state-" + logId, () -> machines.remove(logId));
    if (machines.putIfAbsent(logId, threads) != null) {
      throw new IllegalStateException(
          "log \""
              + logId
              + "\" has a state machine on node "
              + id()
              + " already; close that first");
    }
    int maxCommandBytes = Objects.requireNonNull(config.logs().get(logId)).maxPayloadBytes();
    MachineLog log =
        new MachineLog(
            Objects.requireNonNull(replicas.get(logId)), maxCommandBytes, callbacks, threads);
    return threads.start(new ReplicatedMachine<>(log, factory, options));
  }

  /** Whether all state machines can answer. One that is being added to the cluster is ignored. */
  public boolean areMachinesReady() {
    return machines.values().stream().allMatch(MachineThreads::letsNodeBeReady);
  }

  public Stream<LogStatus> statuses() {
    return logs.values().stream().map(NodeLog::status);
  }

  public NodeId id() {
    return config.id();
  }

  /**
   * Closes the node: completes the appends in flight, hands over leadership, and releases all
   * resources. Blocks; idempotent.
   */
  public void close() {
    try {
      if (closed.compareAndSet(false, true)) {
        closeFirst();
      } else {
        // Another thread closes it.
        NodeThreads.uninterruptibly(released::await);
      }
      if (ownCallbacks != null) {
        ownCallbacks.awaitEnd();
      }
    } finally {
      ended.countDown();
    }
  }

  private void closeFirst() {
    try {
      loop.close();
      machines.values().forEach(MachineThreads::close);
      release();
    } finally {
      released.countDown();
    }
    LOG.info("node={} closed", config.id());
  }

  /** Waits until a call of {@link #close} is complete. */
  public void awaitClosed() throws InterruptedException {
    NonBlockingThread.checkMayWait();
    ended.await();
  }

  /**
   * Closes transport, storage, subscriptions and threads. If one cannot be closed, the others still
   * are.
   */
  private void release() {
    closeQuietly("transport", config.transport());
    catchUpReads.shutdown();
    blockingReads.shutdown();
    NodeThreads.awaitEnd(catchUpReads);
    NodeThreads.awaitEnd(blockingReads); // they use the storage, and complete futures
    closeQuietly("storage", config.storage());
    subscriptions.close(
        new NodeClosedException("node " + config.id() + " is closed; subscribe on another node"));
    deliveries.shutdown();
    logs.values().forEach(NodeLog::closed);
    if (ownCallbacks == null) {
      timer.shutdown();
    } else {
      ownCallbacks.close(); // its last thread ends the timer
    }
  }

  private void closeQuietly(String what, AutoCloseable closeable) {
    if (!opened.contains(closeable)) {
      return;
    }
    try {
      closeable.close();
    } catch (Exception | Error e) {
      LOG.warn("node={} could not close its {}", config.id(), what, e);
    }
  }
}
