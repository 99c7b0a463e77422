package io.raftlog.examples.deploy.alerts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftlog.ClientRights;
import io.raftlog.LogOptions;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.micrometer.RaftLogMetrics;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Three members and their clients in this JVM, each with a Prometheus registry of its own. */
final class Cluster {
  static final List<String> MEMBERS = List.of("n1", "n2", "n3");

  private static final LogOptions OPTIONS =
      LogOptions.builder().electionTimeout(Duration.ofSeconds(2)).build();

  final MemoryNetwork network = new MemoryNetwork();
  volatile Optional<ClientRights> rights = Optional.of(ClientRights.of("shop").allowAll("*"));

  private final Map<String, Host> hosts = new HashMap<>();
  private final Map<String, RaftLogNode> members = new TreeMap<>();
  private final Map<String, RaftLogClient> clients = new TreeMap<>();
  private final Map<String, PrometheusMeterRegistry> registries = new HashMap<>();

  /** Starts a member, with a consumer of the healthy group {@code shipping}. */
  void startMember(String id) {
    RaftLogNode member =
        RaftLogNode.builder(id)
            .cluster("shop")
            .members("n1=n1,n2=n2,n3=n3")
            .transport(host(id).withCertificates(network.transport()))
            .storage(host(id).openStorage())
            .log("orders", OPTIONS)
            .log("other", OPTIONS)
            .indexKeys("other")
            .start();
    members.put(id, member);
    member.serveClients(network.listen(), token -> rights);
    member.log("orders").consume("shipping", record -> {});
    publish(member);
  }

  RaftLogClient startClient(String id) {
    RaftLogClient client =
        RaftLogClient.builder()
            .cluster("shop")
            .id(id)
            .token("any")
            .transport(network.dial())
            .start();
    clients.put(id, client);
    var unused = client.log("orders");
    publish(client);
    return client;
  }

  private void publish(RaftLogs node) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    new RaftLogMetrics(node).bindTo(registry);
    registries.put(node.id().value(), registry);
  }

  Host host(String id) {
    return hosts.computeIfAbsent(id, unused -> new Host());
  }

  RaftLogNode member(String id) {
    return members.get(id);
  }

  /** Returns the log {@code orders} on every running member and client. */
  List<RaftLog> orders() {
    return Stream.<RaftLogs>concat(members.values().stream(), clients.values().stream())
        .map(node -> node.log("orders"))
        .toList();
  }

  Scrape scrape() {
    return Scrape.of(registries);
  }

  void stop(String id) {
    registries.remove(id);
    if (MEMBERS.contains(id)) {
      members.remove(id).close();
    } else {
      clients.remove(id).close();
    }
  }

  void stopAll() {
    List.copyOf(clients.keySet()).forEach(this::stop);
    List.copyOf(members.keySet()).forEach(this::stop);
  }
}
