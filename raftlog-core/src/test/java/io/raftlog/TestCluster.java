package io.raftlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ChaosNetwork.Fate;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Real nodes with their threads on a {@link ChaosNetwork}, each with a {@link ChaosDisk}. */
final class TestCluster implements AutoCloseable {
  static final String LOG = "orders";

  /**
   * Options with a short election timeout, for tests that wait for a failover, or for work that is
   * scheduled in election timeouts, such as retention and snapshots. Such a test must tolerate an
   * election at any time.
   */
  static final LogOptions FAST = fast().build();

  /**
   * Options with a long election timeout, for tests that need a stable leader and no resends. With
   * {@link #FAST}, a busy host can cause elections. The first election is still quick.
   */
  static final LogOptions CALM = calm().build();

  /**
   * The timeout for anything that should happen promptly. It is generous to allow for busy hosts.
   */
  static final Duration SOON = Duration.ofSeconds(20);

  final ChaosNetwork network = new ChaosNetwork();
  private final List<String> members = new ArrayList<>();
  private final Map<String, ChaosDisk> disks = new LinkedHashMap<>();
  private final Map<String, RaftLogNode> nodes = new LinkedHashMap<>();
  private final Map<String, RaftLogClient> clients = new ConcurrentHashMap<>();
  private final List<CountDownLatch> gates = new CopyOnWriteArrayList<>();
  private final LogOptions options;
  private boolean indexesKeys;

  private TestCluster(int size, LogOptions options) {
    this.options = options;
    for (int i = 1; i <= size; i++) {
      members.add("n" + i);
      disks.put("n" + i, new ChaosDisk());
    }
  }

  /** Creates a cluster without starting its nodes. */
  static TestCluster of(int size, LogOptions options) {
    return new TestCluster(size, options);
  }

  /** Starts a cluster and waits until all nodes agree on the leader. */
  static TestCluster started(int size, LogOptions options) {
    return started(of(size, options));
  }

  /** Starts a cluster whose members index the keys of {@link #LOG}. */
  static TestCluster startedWithKeyIndex(int size) {
    TestCluster cluster = of(size, CALM);
    cluster.indexesKeys = true;
    return started(cluster);
  }

  private static TestCluster started(TestCluster cluster) {
    cluster.startAll();
    cluster.awaitLeader();
    cluster
        .clients
        .values()
        .forEach(
            client ->
                await().atMost(SOON).pollInterval(Duration.ofMillis(5)).until(client::isReady));
    return cluster;
  }

  static TestCluster started(int size) {
    return started(size, FAST);
  }

  static LogOptions.Builder fast() {
    return LogOptions.builder()
        .electionTimeout(Duration.ofMillis(300))
        .heartbeatInterval(Duration.ofMillis(50))
        .appendTimeout(Duration.ofSeconds(30));
  }

  static LogOptions.Builder calm() {
    return fast().electionTimeout(Duration.ofSeconds(2));
  }

  /** The members' ids. */
  List<String> members() {
    return members;
  }

  ChaosDisk disk(String id) {
    return disks.get(id);
  }

  ChaosLog stored(String id) {
    return disk(id).log();
  }

  /**
   * Returns a latch on which a read or a callback can block. {@link #close} releases the latch
   * before it closes the nodes, so that a failed test leaves no thread blocked.
   */
  CountDownLatch gate() {
    CountDownLatch gate = new CountDownLatch(1);
    gates.add(gate);
    return gate;
  }

  RaftLogNode.Builder builder(String id) {
    RaftLogNode.Builder builder = RaftLogNode.builder(id).cluster("test");
    members.forEach(member -> builder.member(member, "address-of-" + member));
    if (indexesKeys) {
      builder.indexKeys(LOG);
    }
    return builder.transport(network.transport()).storage(disk(id).storage());
  }

  RaftLogNode start(String id) {
    return put(id, builder(id).log(LOG, options).start());
  }

  RaftLogNode put(String id, RaftLogNode node) {
    nodes.put(id, node);
    if (OnClients.isOn()) {
      clients.put(id, OnClients.clientOf(node));
      clients.get(id).log(LOG);
    }
    return node;
  }

  void startAll() {
    for (String id : members) {
      if (!nodes.containsKey(id)) {
        start(id);
      }
    }
  }

  /** Closes a node gracefully, but without waiting for appends that cannot be committed. */
  void stop(String id) {
    closeClient(id);
    ServedCluster.closeNow(nodes.remove(id));
  }

  /**
   * Simulates a power failure. Unsynced writes are lost, and the node stays partitioned until the
   * network is healed.
   */
  void kill(String id) {
    network.isolate(id);
    disk(id).crash();
    ServedCluster.closeNow(nodes.remove(id));
    closeClient(id);
  }

  private void closeClient(String id) {
    Optional.ofNullable(clients.remove(id)).ifPresent(ServedCluster::closeAfterTest);
  }

  void wipe(String id) {
    restore(id, new ChaosDisk());
  }

  /** Replaces the disk of a stopped node. */
  void restore(String id, ChaosDisk snapshot) {
    disks.put(id, snapshot);
  }

  RaftLogNode node(String id) {
    return nodes.get(id);
  }

  RaftLog log(String id) {
    RaftLog own = nodes.get(id).log(LOG);
    RaftLogClient client = clients.get(id);
    return client == null ? own : OnClients.log(own, client);
  }

  /** The member, or its client when the tests run on clients. */
  RaftLogs instance(String id) {
    return clients.containsKey(id) ? clients.get(id) : nodes.get(id);
  }

  List<String> running() {
    return List.copyOf(nodes.keySet());
  }

  /** Waits until all running nodes agree on a leader, and returns it. */
  String awaitLeader() {
    return awaitLeader(running());
  }

  String awaitLeader(List<String> ids) {
    String[] found = new String[1];
    await()
        .atMost(SOON)
        // Back off, because frequent polls take CPU time from nodes that start on a busy host.
        .pollInterval((count, last) -> Duration.ofMillis(Math.min(5L * count, 100)))
        .until(
            () -> {
              List<NodeId> leaders = new ArrayList<>();
              List<Long> terms = new ArrayList<>();
              for (String id : ids) {
                LogStatus status = log(id).status();
                status.leader().ifPresent(leaders::add);
                terms.add(status.term());
              }
              boolean agreed =
                  leaders.size() == ids.size()
                      && leaders.stream().distinct().count() == 1
                      && terms.stream().distinct().count() == 1
                      && ids.contains(leaders.get(0).value());
              found[0] = agreed ? leaders.get(0).value() : null;
              return agreed;
            });
    return found[0];
  }

  /** Returns a running node other than the given node. */
  String other(String than) {
    return running().stream().filter(id -> !id.equals(than)).findFirst().orElseThrow();
  }

  List<String> others(String than) {
    return running().stream().filter(id -> !id.equals(than)).toList();
  }

  /** Waits until all running nodes have the same end offset. */
  void awaitLevel() {
    await()
        .atMost(SOON)
        .pollInterval(Duration.ofMillis(5))
        .until(
            () ->
                running().stream().map(id -> log(id).status().endOffset()).distinct().count() == 1);
  }

  /**
   * Appends a record that only the leader stores, and returns once it is on the leader's disk.
   *
   * <p>The leader's entries are dropped until the network is healed. Its heartbeats still arrive,
   * because a fully partitioned leader could step down before it accepts the append.
   */
  CompletableFuture<AppendResult> appendOnlyTo(
      String leader, String producer, long sequence, byte[] payload) {
    network.rule(
        (from, to, frame) ->
            from.value().equals(leader) && frame.bodyBytes() > 0 ? Fate.DROP : Fate.DELIVER);
    long before = stored(leader).lastIndex();
    CompletableFuture<AppendResult> append = log(leader).append(producer, sequence, payload);
    await().atMost(SOON).until(() -> stored(leader).lastIndex() > before);
    return append;
  }

  /** Returns all records of a node, each formatted as "producer:sequence=payload". */
  List<String> readAll(String id) {
    List<String> all = new ArrayList<>();
    ReadResult result;
    long offset = 0;
    do {
      result = get(log(id).read(offset, 1000));
      for (LogRecord record : result.records()) {
        assertThat(record.offset()).isEqualTo(all.size());
        all.add(text(record));
      }
      offset = result.nextOffset();
    } while (!result.records().isEmpty());
    return all;
  }

  static String text(LogRecord record) {
    return record.producerId()
        + ":"
        + record.sequence()
        + "="
        + new String(record.payloadBytes(), StandardCharsets.UTF_8);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns a future's value, and fails the test if it does not succeed within {@link #SOON}. */
  static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(SOON.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError("the future should have a value", e);
    }
  }

  /**
   * Retries a call after each timeout, as an application would, and returns its value. Use this
   * when the append timeout is so short that any call may exceed it.
   */
  static <T> T repeated(Supplier<CompletableFuture<T>> call) {
    AtomicReference<T> value = new AtomicReference<>();
    await()
        .atMost(SOON)
        .pollDelay(Duration.ZERO)
        .until(
            () -> {
              CompletableFuture<T> attempt = call.get();
              Throwable thrown = get(attempt.handle((result, failure) -> failure));
              if (thrown instanceof AppendOutcomeUnknownException
                  || thrown instanceof NoLeaderException) {
                return false;
              }
              value.set(get(attempt));
              return true;
            });
    return value.get();
  }

  /** Asserts that a future fails with an unwrapped exception of this type, and returns it. */
  static <X extends RaftLogException> X failure(CompletableFuture<?> future, Class<X> type) {
    Throwable thrown = get(future.handle((value, failure) -> failure));
    assertThat(thrown).isInstanceOf(type);
    return type.cast(thrown);
  }

  static void assertAppended(long offset, AppendResult result) {
    assertThat(result.outcome()).isEqualTo(AppendResult.Outcome.APPENDED);
    assertThat(result.offset()).isEqualTo(offset);
  }

  private static void onThread(Runnable task) {
    new Thread(task, "test-closer").start();
  }

  @Override
  public void close() {
    gates.forEach(CountDownLatch::countDown);
    network.heal();
    // Otherwise the leader would wait two election timeouts for a successor.
    network.reportDisconnects();
    members.forEach(this::closeClient);
    CompletableFuture<?>[] closing =
        nodes.values().stream()
            .map(
                node ->
                    CompletableFuture.runAsync(
                        () -> ServedCluster.closeNow(node), TestCluster::onThread))
            .toArray(CompletableFuture[]::new);
    CompletableFuture.allOf(closing).join();
    nodes.clear();
    network.close();
    assertThat(network.broken()).as("promises of the SPI that a node broke").isEmpty();
  }
}
