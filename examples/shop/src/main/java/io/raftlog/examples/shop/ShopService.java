package io.raftlog.examples.shop;

import io.raftlog.LogOptions;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.StateOptions;
import io.raftlog.examples.web.WebServer;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;

/** One instance of the shop: a node, its state machine, and a web server. Thread-safe. */
public final class ShopService implements AutoCloseable {
  /** The name of the log. */
  public static final String LOG = "shop";

  private final RaftLogNode node;
  private final Replicated<ShopMachine> machine;
  private final WebServer http;

  /** Starts the shop on a running node. Closing the service also closes the node. */
  public ShopService(RaftLogNode node, StateOptions options, InetSocketAddress address)
      throws IOException {
    this.node = node;
    machine = node.replicatedTyped(LOG, ShopMachine::new, options).machine();
    http = new WebServer(address, ShopHttp.routes(node, machine));
  }

  /** Runs one instance until it is stopped. README.md lists the system properties. */
  public static void main(String[] arguments) throws IOException {
    String id = System.getProperty("node", "n1");
    Path data = Path.of(System.getProperty("data", "shop-data"), id);
    String members = System.getProperty("members", id + "=127.0.0.1:7401");
    String host = System.getProperty("host", "127.0.0.1");
    InetSocketAddress address =
        new InetSocketAddress(host, Integer.parseInt(System.getProperty("port", "8080")));
    StateOptions options = StateOptions.DEFAULT.withCompareInterval(Duration.ofMinutes(1));
    ShopService service = new ShopService(startNode(id, data, members), options, address);
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> service.http.shutDown(service.node::close)));
    System.out.println("node " + id + " serves http://" + host + ":" + service.port());
  }

  /** Starts a node whose log is trimmed up to the newest snapshot. */
  public static RaftLogNode startNode(String id, Path data, String members) {
    return RaftLogNode.builder(id)
        .cluster("shop")
        .members(members)
        .transport(NettyTransport.builder().withoutTls().build())
        .storage(RocksDbStorage.at(data))
        .log(LOG, LogOptions.builder().retention(Retention.NEEDED).build())
        .start();
  }

  public int port() {
    return http.port();
  }

  public Replicated<ShopMachine> machine() {
    return machine;
  }

  @Override
  public void close() {
    node.close();
    http.close();
  }
}
