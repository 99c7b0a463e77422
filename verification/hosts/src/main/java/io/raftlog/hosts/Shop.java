package io.raftlog.hosts;

import static io.raftlog.hosts.Checks.await;
import static io.raftlog.hosts.Checks.check;

import io.raftlog.ClientAccess;
import io.raftlog.ClientEndpoint;
import io.raftlog.ClientRights;
import io.raftlog.Decider;
import io.raftlog.Message;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.netty.NettyClients;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.table.Election;
import io.raftlog.table.Table;
import io.raftlog.tls.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A service with three members and a client, all with TLS. Its certificate and data are in the
 * working directory.
 */
public final class Shop implements AutoCloseable {
  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final String TOKEN = "the-token-of-this-test-only";
  private static final int ORDERS = 50;

  private final List<RaftLogNode> nodes = new ArrayList<>();
  private final RaftLogClient client;

  Shop() throws Exception {
    Path certificate = Path.of("tls.crt");
    Certificates certificates = Certificates.ofPem(certificate, Path.of("tls.key"), certificate);
    Path data = Files.createTempDirectory(Path.of("."), "data 100% 数据 ");
    String members = membersOnFreePorts();
    for (String id : IDS) {
      RaftLogNode node =
          RaftLogNode.builder(id)
              .cluster("shop")
              .members(members)
              .transport(NettyTransport.builder().tls(certificates).build())
              .storage(RocksDbStorage.builder(data.resolve(id)).logFileBytes(1 << 20).build())
              .log("orders")
              .log("prices")
              .log("accounts")
              .indexKeys("accounts")
              .start();
      Table.host(node, "prices");
      nodes.add(node);
    }
    for (RaftLogNode node : nodes) {
      node.awaitReady(Checks.TIMEOUT);
    }
    ClientEndpoint endpoint =
        member()
            .serveClients(
                NettyClients.listen("127.0.0.1:0").tls(certificates),
                ClientAccess.ofToken(TOKEN, ClientRights.of("shop").allowAll("*")));
    client =
        RaftLogClient.builder()
            .id("c1")
            .cluster("shop")
            .token(TOKEN)
            .transport(NettyClients.dial(endpoint.address()).tls(certificate))
            .start();
  }

  private static String membersOnFreePorts() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket a = new ServerSocket(0, 1, loopback);
        ServerSocket b = new ServerSocket(0, 1, loopback);
        ServerSocket c = new ServerSocket(0, 1, loopback)) {
      return String.join(
          ",",
          "n1=127.0.0.1:" + a.getLocalPort(),
          "n2=127.0.0.1:" + b.getLocalPort(),
          "n3=127.0.0.1:" + c.getLocalPort());
    }
  }

  /** Runs the service once, and checks that it leaves no thread behind. */
  public static void main(String[] args) throws Exception {
    try (Shop shop = new Shop()) {
      shop.useEveryFeature();
    }
    await(
        "raftlog's threads to end",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("raftlog")));
  }

  RaftLogNode member() {
    return nodes.get(0);
  }

  RaftLogClient client() {
    return client;
  }

  boolean areAllAlive() {
    return nodes.stream().allMatch(RaftLogNode::isAlive);
  }

  Decider<Long> accounts() {
    return member()
        .decider("accounts", () -> 0L, (cents, event) -> cents + Long.parseLong(event.text()));
  }

  /** Uses a producer, a consumer group with a retry, a decider, the table and an election. */
  void useEveryFeature() throws InterruptedException {
    Set<String> handled = ConcurrentHashMap.newKeySet();
    AtomicInteger calls = new AtomicInteger();
    client
        .log("orders")
        .consume(
            "billing",
            record -> {
              if (calls.incrementAndGet() == 2) {
                throw new IllegalStateException("this failure is part of the test");
              }
              handled.add(record.text());
            });
    for (int i = 0; i < ORDERS; i++) {
      client.log("orders").append("checkout", i, Message.ofText("thé " + i)).join();
    }
    await("the consumer group", () -> handled.size() == ORDERS);
    check(handled.contains("thé 7"), "the records changed: " + handled);

    accounts().decide("first", "savings", "deposit", cents -> List.of(Message.ofText("5")));
    check(accounts().state("savings") == 5, "the deposit is missing");

    Table prices = Table.of(client, "prices");
    prices.put("tea", "3 €").join();
    check(prices.get("tea").join().text().equals("3 €"), "the table changed a value");
    try (Election election = elect(Duration.ofSeconds(5))) {
      await("the election", election::isLeader);
    }
  }

  Election elect(Duration lease) {
    return Table.of(client, "prices")
        .elect("importer", lease, term -> new CountDownLatch(1).await());
  }

  @Override
  public void close() {
    client.close();
    nodes.forEach(RaftLogNode::close);
  }
}
