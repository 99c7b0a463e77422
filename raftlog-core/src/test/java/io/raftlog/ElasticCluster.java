package io.raftlog;

import static io.raftlog.TestCluster.get;
import static org.awaitility.Awaitility.await;

import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.Transport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An in-memory cluster whose members can be added and removed. A restarted node keeps its storage
 * and its original member list.
 */
final class ElasticCluster implements AutoCloseable {
  final MemoryNetwork network = new MemoryNetwork();

  /** The statically configured logs of nodes that are started from now on. */
  List<String> logs = List.of(TestCluster.LOG);

  /** The options of the logs that are configured or created from now on. */
  LogOptions options = TestCluster.FAST;

  /** Whether nodes that are started from now on treat their transport as a real network. */
  boolean isNetwork;

  /** The nodes that are configured with {@code leadsOnlyIfItMust} at their next start. */
  Set<String> reluctant = Set.of();

  /** The {@code closeWaitsForMajority} limit of nodes that are started from now on. */
  Duration majorityWait = Duration.ZERO;

  /** Changes the builders of nodes that are started from now on. */
  Consumer<RaftLogNode.Builder> configure = builder -> {};

  private final Map<String, MemoryStorage> storages = new HashMap<>();
  private final Map<String, Set<String>> configured = new HashMap<>();
  private final Map<String, RaftLogNode> nodes = new ConcurrentHashMap<>();

  private final Map<String, RaftLogClient> clients = new ConcurrentHashMap<>();

  /** Returns a cluster for tests that need no election; see {@link TestCluster#CALM}. */
  static ElasticCluster calm() {
    ElasticCluster cluster = new ElasticCluster();
    cluster.options = TestCluster.CALM;
    return cluster;
  }

  void bootstrap(String... ids) {
    for (String id : ids) {
      startEmpty(id, ids);
    }
    awaitReady();
  }

  RaftLogNode startEmpty(String id, String... seeds) {
    storages.put(id, new MemoryStorage());
    configured.put(id, Stream.concat(Stream.of(id), Stream.of(seeds)).collect(Collectors.toSet()));
    return start(id);
  }

  /** Starts a single-node cluster from a log backup. */
  void startImported(String id, Path backup) throws IOException {
    MemoryStorage storage = new MemoryStorage();
    LogBackup.importInto(storage, "test", id, backup);
    storages.put(id, storage.reopened());
    configured.put(id, Set.of(id));
    start(id);
  }

  /** Starts a node on a storage that was prepared for it. */
  RaftLogNode startOn(MemoryStorage prepared, String id, String... members) {
    storages.put(id, prepared.reopened());
    configured.put(id, Set.of(members));
    return start(id);
  }

  /** Returns a new handle to a stopped node's storage, which can be opened once. */
  MemoryStorage storage(String id) {
    return storages.get(id).reopened();
  }

  RaftLogNode start(String id) {
    RaftLogNode.Builder builder =
        RaftLogNode.builder(id)
            .cluster("test")
            .leadsOnlyIfItMust(reluctant.contains(id))
            .closeWaitsForMajority(majorityWait)
            .transport(isNetwork ? asNetwork(network.transport()) : network.transport())
            .storage(storages.get(id));
    configured.get(id).forEach(member -> builder.member(member, "at-" + member));
    logs.forEach(log -> builder.log(log, options));
    configure.accept(builder);
    nodes.put(id, builder.start());
    if (OnClients.isOn()) {
      clients.put(id, OnClients.clientOf(node(id)));
    }
    return node(id);
  }

  private static Transport asNetwork(Transport memory) {
    return (Transport)
        Proxy.newProxyInstance(
            Transport.class.getClassLoader(),
            new Class<?>[] {Transport.class},
            (proxy, method, arguments) ->
                method.getName().equals("isInProcess") ? false : method.invoke(memory, arguments));
  }

  /** Starts a node that knows only one member, and has that member add it. */
  void add(String id, String by) {
    startEmpty(id, by);
    get(members(by).add(id, "at-" + id));
  }

  void stop(String id) {
    RaftLogClient client = clients.remove(id);
    if (client != null) {
      ServedCluster.closeAfterTest(client);
      // Wait until the member has reported the departure of the client's consumers.
      soon(
          () ->
              log(id).consumers().stream().noneMatch(status -> status.node().equals(client.id())));
    }
    nodes.remove(id).close();
    storages.put(id, storages.get(id).reopened());
  }

  RaftLogNode node(String id) {
    return nodes.get(id);
  }

  Members members(String id) {
    return node(id).members();
  }

  RaftLog log(String id) {
    RaftLog own = node(id).log(TestCluster.LOG);
    return clients.containsKey(id) ? OnClients.log(own, clients.get(id)) : own;
  }

  RaftLog create(String id, String log) {
    return get(node(id).createLog(log, options));
  }

  ClusterStatus status(String id) {
    return get(members(id).status());
  }

  List<String> voters(String id) {
    return status(id).members().stream()
        .filter(MemberStatus::voting)
        .map(member -> member.node().value())
        .toList();
  }

  void awaitWaitingFor(String id, String text) {
    soon(
        () ->
            status(id)
                .change()
                .flatMap(ClusterStatus.Change::waitingFor)
                .orElse("")
                .contains(text));
  }

  /** Waits for every log, even if it is within the grace period of {@code isReady}. */
  void awaitReady() {
    soon(
        () -> {
          for (RaftLogNode node : nodes.values()) {
            try {
              node.awaitReady(Duration.ZERO);
            } catch (TimeoutException e) {
              return false;
            }
          }
          return true;
        });
  }

  static void soon(Callable<Boolean> condition) {
    await().atMost(TestCluster.SOON).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  static Throwable thrown(CompletableFuture<?> future) {
    return get(future.handle((value, failure) -> failure));
  }

  @Override
  public void close() {
    clients.values().forEach(ServedCluster::closeAfterTest);
    nodes.values().stream()
        .map(
            node ->
                CompletableFuture.runAsync(
                    () -> ServedCluster.closeNow(node), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }
}
