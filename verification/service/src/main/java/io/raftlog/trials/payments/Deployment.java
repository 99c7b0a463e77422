package io.raftlog.trials.payments;

import io.raftlog.RaftLogClient;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.database.PostgresServer;
import io.raftlog.harness.faults.TcpProxy;
import io.raftlog.netty.NettyClients;
import io.raftlog.trials.payments.app.Ledger;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/**
 * Three members, a client, and PostgreSQL with a synchronous standby. Each instance reaches the
 * database through its own proxy. Owned by the test's main thread.
 */
final class Deployment implements AutoCloseable {
  static final List<String> INSTANCES = List.of("n1", "n2", "n3", "n4");
  static final List<String> MEMBERS = INSTANCES.subList(0, 3);

  /** Has no socket timeout, so it serves no requests, and runs only raftlog's transactions. */
  static final String WORKER = "n3";

  /** Rejects a standby with {@code targetServerType}. The others get read-only connections. */
  private static final String NEEDS_PRIMARY = "n1";

  private final ProcessCluster cluster;
  private final Map<String, String> servers = FreePorts.addressesFor(MEMBERS);
  private final Map<String, TcpProxy> links = new HashMap<>();
  private final String token = UUID.randomUUID().toString();
  private PostgresServer primary;
  private PostgresServer standby;

  /** Starts the database, and configures the instances. {@link #repair} starts them. */
  Deployment(ProcessCluster cluster) throws IOException {
    this.cluster = cluster;
    primary =
        PostgresServer.tryStart(cluster.directory())
            .orElseThrow(() -> new TrialException("this test needs PostgreSQL; install it"));
    standby = primary.startSynchronousStandby();
    new ResourceDatabasePopulator(
            new ClassPathResource("io/raftlog/jdbc/schema-postgresql.sql"),
            new ClassPathResource("io/raftlog/jdbc/schema-postgresql-2.sql"),
            new ClassPathResource("payments.sql"))
        .execute(new DriverManagerDataSource(primary.url()));
    for (String account : Customers.ACCOUNTS) {
      sql().update("INSERT INTO balance VALUES (?, ?)", account, Ledger.OPENING_CENTS);
    }
    for (String id : INSTANCES) {
      links.put(id, TcpProxy.start(primary.port()));
      try (var file = Files.newOutputStream(cluster.directory().resolve(id + ".properties"))) {
        settings(id).store(file, null);
      }
    }
  }

  private Properties settings(String id) {
    Properties settings = new Properties();
    String options = id.equals(NEEDS_PRIMARY) ? "&targetServerType=primary" : "";
    settings.setProperty("spring.datasource.url", primary.urlThrough(link(id).port()) + options);
    settings.setProperty("spring.profiles.active", id.equals(WORKER) ? "worker" : "default");
    if (MEMBERS.contains(id)) {
      settings.setProperty("raftlog.id", id);
      settings.setProperty("raftlog.data", cluster.directory().resolve(id).toString());
      MEMBERS.forEach(
          member ->
              settings.setProperty("raftlog.members." + member, cluster.addresses().get(member)));
      settings.setProperty("raftlog.serve.address", servers.get(id));
      settings.setProperty("raftlog.serve.token", token);
    } else {
      settings.setProperty("raftlog.servers", String.join(",", servers.values()));
      settings.setProperty("raftlog.client.id", id);
      settings.setProperty("raftlog.client.token", token);
    }
    return settings;
  }

  ProcessCluster cluster() {
    return cluster;
  }

  TcpProxy link(String id) {
    return Objects.requireNonNull(links.get(id));
  }

  Collection<TcpProxy> links() {
    return links.values();
  }

  /** Returns access to the current primary that no proxy disturbs. */
  JdbcTemplate sql() {
    return new JdbcTemplate(new DriverManagerDataSource(primary.url() + "&socketTimeout=180"));
  }

  RaftLogClient connect() {
    return RaftLogClient.builder()
        .cluster("payments")
        .id("auditor")
        .token(token)
        .transport(NettyClients.dial(String.join(",", servers.values())))
        .start();
  }

  /** Crashes the primary, and sends new connections to the standby, which is still read-only. */
  void losePrimary() {
    primary.crash();
    links().forEach(link -> link.forwardTo(standby.port()));
  }

  /** Makes the standby the primary, and gives it a new standby. */
  void promoteStandby() {
    primary = primary.promoteStandby();
    standby = primary.startSynchronousStandby();
  }

  /** Lets all instances connect, starts those that are down, and waits until all are ready. */
  void repair() throws InterruptedException {
    links().forEach(link -> link.forwardTo(primary.port()));
    cluster.startMissing();
  }

  @Override
  public void close() {
    cluster.killAll();
    links().forEach(TcpProxy::close);
    primary.close();
  }
}
