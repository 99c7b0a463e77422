package io.raftlog.junit;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.ClientEndpoint;
import io.raftlog.ClientRights;
import io.raftlog.Consistency;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.LogStatus;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.PeerStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real nodes with an in-memory network and in-memory disks, into which a test can
 * inject faults. Clusters share nothing, so tests may run in parallel. Any thread may inspect the
 * cluster and wait for it, but only one thread at a time may start and stop nodes.
 *
 * <p>A wait that exceeds the timeout throws an {@link AssertionError} with the status of every
 * node.
 */
public final class TestCluster implements AutoCloseable {
  static final String DEFAULT_LOG = "test";
  static final int DEFAULT_TIMEOUT_SECONDS = 20;

  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(100);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(10);
  private static final long POLL_MILLIS = 5;
  private static final ReadOptions CONFIRMED =
      ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);

  private static final ClientRights ALL_RIGHTS = ClientRights.of("test").allowAll("*");

  /**
   * The most recently started instance of a node, with its transport, storage and client endpoint.
   */
  private record Host(
      RaftLogNode node, Transport transport, MemoryStorage disk, ClientEndpoint endpoint) {
    boolean isRunning() {
      return node.logs().stream()
          .anyMatch(log -> node.log(log).status().role() != LogStatus.Role.CLOSED);
    }
  }

  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<String, Host> hosts = new ConcurrentHashMap<>();
  private final List<Consumer<RaftLogNode>> startActions = new CopyOnWriteArrayList<>();
  private final List<RaftLogClient> clients = new CopyOnWriteArrayList<>();
  private final List<String> ids = new CopyOnWriteArrayList<>();
  private final Map<String, LogOptions> logs;
  private final String firstLog;
  private final BiConsumer<String, RaftLogNode.Builder> customizer;
  private volatile Duration timeout;
  private volatile boolean closed;

  private TestCluster(Builder builder) {
    IntStream.rangeClosed(1, builder.nodes).forEach(i -> ids.add("n" + i));
    logs =
        builder.logs.isEmpty()
            ? Map.of(DEFAULT_LOG, quickOptions().build())
            : new LinkedHashMap<>(builder.logs);
    firstLog = logs.keySet().iterator().next();
    // Allow extra time for class loading during startup. The configured timeout applies afterwards.
    timeout = builder.timeout.plusSeconds(DEFAULT_TIMEOUT_SECONDS);
    customizer = builder.customizer;
  }

  /**
   * {@return a builder, for options that {@link RaftLogCluster} lacks, or for use with other test
   * frameworks}
   */
  public static Builder builder() {
    return new Builder();
  }

  /** {@return log options with an election timeout of 100 ms and a heartbeat every 10 ms} */
  public static LogOptions.Builder quickOptions() {
    return LogOptions.builder()
        .electionTimeout(ELECTION_TIMEOUT)
        .heartbeatInterval(HEARTBEAT_INTERVAL);
  }

  /** {@return the running nodes, in the order of their numbers} */
  public List<RaftLogNode> nodes() {
    return ids.stream().map(this::host).filter(Host::isRunning).map(Host::node).toList();
  }

  /** {@return the most recently started node with this id, even if it was killed or stopped} */
  public RaftLogNode node(String id) {
    return host(id).node();
  }

  private Host host(String id) {
    Host host = hosts.get(id);
    if (host == null) {
      throw new IllegalArgumentException(
          "node \"%s\" is not among the nodes %s".formatted(id, ids));
    }
    return host;
  }

  private Host host(RaftLogNode node) {
    Host host = host(node.id().value());
    if (host.node() != node) {
      throw new IllegalArgumentException(
          "node %s belongs to another cluster, or was restarted: use node(id) to get the current instance"
              .formatted(node.id()));
    }
    return host;
  }

  /** Waits for a leader of the first log, and returns that log on the leader's node. */
  public RaftLog log() {
    return log(firstLog);
  }

  /** Waits for a leader of a log, and returns that log on the leader's node. */
  public RaftLog log(String logId) {
    return leader(logId).log(logId);
  }

  /** Waits for a leader of the first log; see {@link #leader(String)}. */
  public RaftLogNode leader() {
    return leader(firstLog);
  }

  /**
   * Waits for a log's leader and returns it. A majority confirms the leader during this call, so a
   * partitioned former leader is never returned.
   */
  public RaftLogNode leader(String logId) {
    return poll(
        "a leader of log " + logId,
        () -> nodes().stream().filter(node -> isConfirmedLeader(node.log(logId))).findFirst());
  }

  private boolean isConfirmedLeader(RaftLog log) {
    LogStatus before = log.status();
    if (before.role() != LogStatus.Role.LEADER) {
      return false;
    }
    var read = log.read(before.endOffset(), CONFIRMED.withTimeout(ELECTION_TIMEOUT));
    return await(read.handle((result, failure) -> failure == null))
        && log.status().term() == before.term();
  }

  /** Waits for a leader of the first log, and returns the other running nodes. */
  public List<RaftLogNode> followers() {
    RaftLogNode leader = leader();
    return nodes().stream().filter(node -> node != leader).toList();
  }

  /** Reads all retained records of the first log; see {@link #records(String)}. */
  public List<LogRecord> records() {
    return records(firstLog);
  }

  /**
   * Reads all retained records of a log, including every append that was acknowledged before this
   * call.
   */
  public List<LogRecord> records(String logId) {
    RaftLog log = log(logId);
    long end = log.status().endOffset();
    List<LogRecord> records = new ArrayList<>();
    for (long offset = 0; offset < end; ) {
      try {
        ReadResult result = await(log.read(offset, 1024));
        records.addAll(result.records());
        offset = result.nextOffset();
      } catch (OffsetTrimmedException e) {
        records.clear();
        offset = e.startOffset();
      }
    }
    return records;
  }

  /**
   * Runs an action on each running node now, and on each node that is started or restarted later.
   * Use it to start a state machine, for example.
   */
  public void onStart(Consumer<RaftLogNode> action) {
    nodes().forEach(action);
    startActions.add(action);
  }

  /**
   * Stops a node as a crash would: its connections break, and it does not hand over leadership. Its
   * disk is kept. Blocks until the node is closed.
   */
  public void kill(RaftLogNode node) {
    host(node).transport().close();
    host(node).endpoint().close();
    closeNow(node);
  }

  /**
   * Closes a node gracefully, so a leader hands over its leadership first. Blocks until the node is
   * closed.
   */
  public void stop(RaftLogNode node) {
    closeQuietly(host(node).node());
  }

  /**
   * Kills a node if it is running, and returns a new node with the same id and disk. Does not wait
   * until the new node is ready.
   */
  public RaftLogNode restart(RaftLogNode node) {
    kill(node);
    return start(node.id().value(), host(node).disk().reopened());
  }

  /** Kills a node if it is running, and returns a new node with the same id and a wiped disk. */
  public RaftLogNode restartEmpty(RaftLogNode node) {
    kill(node);
    return start(node.id().value(), new MemoryStorage());
  }

  /**
   * Starts a node with the next unused id, such as n4, adds it to the members, and waits until it
   * votes.
   */
  public RaftLogNode addNode() {
    String id = "n" + (ids.size() + 1);
    RaftLogNode node = start(id, new MemoryStorage());
    ids.add(id);
    await(leader().members().add(id, id));
    return node;
  }

  /**
   * Starts a client with all permissions, and waits until it is ready. The client is closed with
   * the cluster.
   */
  public RaftLogClient addClient() {
    checkOpen();
    RaftLogClient client =
        RaftLogClient.builder()
            .id("c" + (clients.size() + 1))
            .cluster("test")
            .token("any")
            .transport(network.dial())
            .start();
    clients.add(client);
    await("a node that serves client " + client.id(), client::isReady);
    return client;
  }

  /** Waits until a client is connected, and returns the running node that serves it. */
  public RaftLogNode memberOf(RaftLogClient client) {
    return poll(
        "a node that serves client " + client.id(),
        () -> client.member().map(id -> node(id.value())).filter(nodes()::contains));
  }

  /** Disconnects a client from all nodes until {@link #heal} is called. */
  public void isolate(RaftLogClient client) {
    network.isolate(client.id());
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("the cluster is closed");
    }
  }

  private RaftLogNode start(String id, MemoryStorage disk) {
    checkOpen();
    Transport transport = network.transport();
    RaftLogNode.Builder builder = RaftLogNode.builder(id).cluster("test");
    Stream.concat(ids.stream(), Stream.of(id))
        .distinct()
        .forEach(member -> builder.member(member, member));
    logs.forEach(builder::log);
    customizer.accept(id, builder);
    RaftLogNode node = builder.transport(transport).storage(disk).start();
    hosts.put(
        id,
        new Host(
            node,
            transport,
            disk,
            node.serveClients(network.listen(), token -> Optional.of(ALL_RIGHTS))));
    startActions.forEach(action -> action.accept(node));
    return node;
  }

  /**
   * Partitions the given nodes from all other nodes until {@link #heal} is called, even across
   * restarts. Earlier partitions stay in effect.
   */
  public void partition(RaftLogNode... side) {
    List<Host> inside = Stream.of(side).map(this::host).toList();
    for (Host other : hosts.values()) {
      if (!inside.contains(other)) {
        for (RaftLogNode node : side) {
          cut(node, other.node());
          cut(other.node(), node);
        }
      }
    }
  }

  /** Drops messages in one direction until {@link #heal}. */
  public void cut(RaftLogNode from, RaftLogNode to) {
    network.cut(host(from).node().id(), host(to).node().id());
  }

  /**
   * Restores all network connections. Does not restart any node, and does not wait for the cluster
   * to recover.
   */
  public void heal() {
    network.heal();
  }

  /**
   * Waits until each running node is ready, and has every record that was acknowledged before this
   * call.
   */
  public void await() {
    for (String logId : leader().logs()) {
      long end = log(logId).status().endOffset();
      await(
          "offset " + end + " of log " + logId + " on all nodes",
          () -> nodes().stream().allMatch(node -> isReadyAt(node, logId, end)));
    }
  }

  /**
   * Waits until a condition holds. An {@link AssertionError} from the condition counts as false.
   */
  public void await(BooleanSupplier condition) {
    await("the condition", condition);
  }

  /** Waits until a condition holds, and includes the description in the message of a timeout. */
  public void await(String description, BooleanSupplier condition) {
    poll(description, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
  }

  /**
   * Waits for a future, and returns its result. If the future fails with an unchecked exception,
   * that exception is thrown unwrapped.
   */
  public <T> T await(Future<T> future) {
    try {
      return ModuleWaits.get(future, timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new AssertionError("the future has failed: " + e.getCause(), e);
    } catch (TimeoutException e) {
      throw timedOut("the future", e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static boolean isReadyAt(RaftLogNode node, String logId, long end) {
    if (!node.isReady() || !node.logs().contains(logId)) {
      return false;
    }
    LogStatus status = node.log(logId).status();
    return status.isReady() && status.endOffset() >= end;
  }

  /**
   * Retries assertions until they pass. On a timeout, the last assertion failure is attached as the
   * cause.
   */
  public void awaitAsserted(Runnable assertions) {
    await(
        "the assertions",
        () -> {
          assertions.run();
          return true;
        });
  }

  private <T> T poll(String description, Supplier<Optional<T>> probe) {
    long startNanos = System.nanoTime();
    AssertionError last = null;
    do {
      try {
        Optional<T> found = probe.get();
        if (found.isPresent()) {
          return found.get();
        }
      } catch (AssertionError e) {
        last = e;
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    } while (System.nanoTime() - startNanos < timeout.toNanos());
    throw timedOut(description, last);
  }

  private AssertionError timedOut(String description, @Nullable Throwable cause) {
    return new AssertionError(
        "timed out after %s ms waiting for %s\n%s".formatted(timeout.toMillis(), description, this),
        cause);
  }

  private AssertionError interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new AssertionError("interrupted while waiting\n" + this, cause);
  }

  /** {@return a line for each log on each node} */
  @Override
  public String toString() {
    return ids.stream()
        .map(this::node)
        .flatMap(node -> node.logs().stream().map(log -> describe(node, log)))
        .collect(Collectors.joining("\n"));
  }

  private static String describe(RaftLogNode node, String logId) {
    LogStatus status = node.log(logId).status();
    return "node=%s log=%s role=%s term=%s ready=%s endOffset=%s unreachable=%s%s"
        .formatted(
            node.id(),
            logId,
            status.role(),
            status.term(),
            status.isReady(),
            status.endOffset(),
            status.peers().stream()
                .filter(peer -> !peer.connected())
                .map(PeerStatus::node)
                .toList(),
            status.failure().map(failure -> " failure=" + failure).orElse(""));
  }

  /** Closes all nodes, and blocks until they are closed. May be called more than once. */
  @Override
  public void close() {
    closed = true;
    clients.forEach(TestCluster::closeQuietly);
    hosts.values().forEach(host -> closeNow(host.node()));
  }

  private static void closeNow(RaftLogNode node) {
    NodeInternals.of(node).abandonWrites();
    node.close();
  }

  private static void closeQuietly(RaftLogs instance) {
    try {
      instance.close();
    } catch (AppendOutcomeUnknownException | IllegalStateException e) {
      // A test may leave failed or unconfirmed appends behind, for example by killing a node.
    }
  }

  /** Configures a cluster. Not thread-safe. */
  public static final class Builder {
    private final Map<String, LogOptions> logs = new LinkedHashMap<>();
    private int nodes = 3;
    private Duration timeout = Duration.ofSeconds(DEFAULT_TIMEOUT_SECONDS);
    private BiConsumer<String, RaftLogNode.Builder> customizer = (id, node) -> {};

    private Builder() {}

    /** Sets the number of nodes, from 1 to the maximum cluster size. The default is 3. */
    public Builder nodes(int count) {
      if (count < 1) {
        throw new IllegalArgumentException("nodes must be at least 1, but was " + count);
      }
      nodes = count;
      return this;
    }

    /**
     * Adds a log with {@link #quickOptions}. If no log is added, the cluster gets one log named
     * "test".
     */
    public Builder log(String logId) {
      return log(logId, quickOptions().build());
    }

    /**
     * Adds a log with custom options. Build them from {@link #quickOptions} to keep elections fast.
     */
    public Builder log(String logId, LogOptions options) {
      if (logs.putIfAbsent(logId, options) != null) {
        throw new IllegalArgumentException("log \"" + logId + "\" is given twice");
      }
      return this;
    }

    /** Calls {@link RaftLogNode.Builder#indexKeys} for every node. */
    public Builder indexKeys(String logIds) {
      return customize((id, node) -> node.indexKeys(logIds));
    }

    /** Sets how long each wait may take; default 20 seconds. */
    public Builder timeout(Duration limit) {
      if (limit.isNegative() || limit.isZero()) {
        throw new IllegalArgumentException("timeout must be positive, but was " + limit);
      }
      timeout = limit;
      return this;
    }

    /**
     * Adds an action that can adjust a node's builder before each start. It receives the node's id
     * and the builder, and cannot replace the transport or the storage.
     */
    public Builder customize(BiConsumer<String, RaftLogNode.Builder> action) {
      customizer = customizer.andThen(action);
      return this;
    }

    /** Starts the nodes, and blocks until all are ready. The caller closes the cluster. */
    public TestCluster start() {
      TestCluster cluster = new TestCluster(this);
      try {
        cluster.ids.forEach(id -> cluster.start(id, new MemoryStorage()));
        cluster.await();
        cluster.timeout = timeout;
        return cluster;
      } catch (RuntimeException | Error e) {
        cluster.close();
        throw e;
      }
    }
  }
}
