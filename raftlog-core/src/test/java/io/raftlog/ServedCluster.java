package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.get;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.ClientDialer;
import io.raftlog.spi.NodeStorage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** An in-memory cluster of three members that serve clients. It also creates and closes clients. */
final class ServedCluster implements AutoCloseable {
  static final String TOKEN = "token-of-the-tests";
  static final String LOG = "orders";
  static final List<String> MEMBERS = List.of("n1", "n2", "n3");

  final MemoryNetwork network = new MemoryNetwork();

  /** The permissions of each token. Tests may change them at any time. */
  final Map<String, ClientRights> rights = new ConcurrentHashMap<>();

  private final Map<String, RaftLogNode> nodes = new LinkedHashMap<>();
  private final Map<String, ClientEndpoint> endpoints = new LinkedHashMap<>();
  private final List<RaftLogClient> clients = new ArrayList<>();

  ServedCluster(LogOptions options) {
    this(options, RaftLogNode::builder);
  }

  ServedCluster(LogOptions options, Function<String, RaftLogNode.Builder> builders) {
    this(options, builders, id -> new MemoryStorage());
  }

  ServedCluster(
      LogOptions options,
      Function<String, RaftLogNode.Builder> builders,
      Function<String, NodeStorage> storages) {
    rights.put(TOKEN, ClientRights.of("tests").allowAll("*"));
    for (String id : MEMBERS) {
      nodes.put(
          id,
          builders
              .apply(id)
              .cluster("test")
              .members("n1=a,n2=b,n3=c")
              .transport(network.transport())
              .storage(storages.apply(id))
              .log(LOG, options)
              .start());
      serve(id);
    }
    await().atMost(SOON).until(() -> nodes.values().stream().allMatch(RaftLogNode::isReady));
  }

  void serve(String id) {
    serve(id, token -> Optional.ofNullable(rights.get(token)));
  }

  /** Replaces a member's endpoint. */
  void serve(String id, ClientAccess access) {
    Optional.ofNullable(endpoints.get(id)).ifPresent(ClientEndpoint::close);
    endpoints.put(id, node(id).serveClients(network.listen(), access));
  }

  void stopServing(String id) {
    endpoints.get(id).close();
  }

  RaftLogNode node(String id) {
    return nodes.get(id);
  }

  /**
   * Starts a client that may use any member. If its member matters, name that member, or use a
   * {@link PinnedDialer}.
   */
  RaftLogClient client(String id) {
    return client(id, TOKEN, "n1", "n2", "n3");
  }

  RaftLogClient client(String id, String token, String... members) {
    return client(id, token, network.dial(members));
  }

  RaftLogClient client(String id, String token, ClientDialer dialer) {
    RaftLogClient client =
        RaftLogClient.builder()
            .id(id)
            .cluster("test")
            .token(token)
            .closeTimeout(Duration.ofSeconds(1))
            .transport(dialer)
            .start();
    clients.add(client);
    return client;
  }

  /** Returns the payloads of all records, using a linearizable read on the given member. */
  List<String> payloads(String member) {
    ReadOptions all =
        ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE).withMaxRecords(100_000);
    return get(node(member).log(LOG).read(0, all)).records().stream()
        .map(ServedCluster::text)
        .toList();
  }

  static String text(LogRecord record) {
    return new String(record.payloadBytes(), StandardCharsets.UTF_8);
  }

  static Throwable thrownBy(CompletableFuture<?> future) {
    return get(future.handle((value, thrown) -> thrown));
  }

  @Override
  public void close() {
    network.heal();
    clients.forEach(ServedCluster::closeAfterTest);
    nodes.values().stream()
        .map(
            node ->
                CompletableFuture.runAsync(() -> closeNow(node), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Closes a node without waiting for the appends that a test has left behind. */
  static void closeNow(RaftLogNode node) {
    NodeInternals.of(node).abandonWrites();
    node.close();
  }

  static void closeAfterTest(RaftLogs instance) {
    try {
      instance.close();
    } catch (AppendOutcomeUnknownException | IllegalStateException e) {
      // Many tests leave failed or unconfirmed appends behind.
    }
  }
}
