package io.raftlog.examples.shop;

import com.sun.net.httpserver.HttpServer;
import io.raftlog.LogOptions;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.StateOptions;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** One instance of the shop: a node, its state machine, and a web server. Thread-safe. */
public final class ShopService implements AutoCloseable {
  /** The name of the log. */
  public static final String LOG = "shop";

  private static final int THREADS = 64;

  static {
    // The JDK's web server has no such limits by default, and delays small responses.
    System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", "1000");
    System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "60");
    System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "60");
    System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
  }

  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final RaftLogNode node;
  private final Replicated<ShopMachine> machine;
  private final HttpServer http;

  /** Starts the shop on a node, which is closed with it. */
  public ShopService(RaftLogNode node, StateOptions options, InetSocketAddress address)
      throws IOException {
    this.node = node;
    machine = node.replicated(LOG, ShopMachine::new, options);
    http = HttpServer.create(address, 0);
    http.createContext("/", new ShopHttp(node, machine));
    http.setExecutor(threads);
    http.start();
  }

  /** Runs one instance until it is stopped. README.md lists the system properties. */
  public static void main(String[] arguments) throws IOException {
    String id = System.getProperty("node", "n1");
    Path data = Path.of(System.getProperty("data", "shop-data"), id);
    List<String> members =
        List.of(System.getProperty("members", id + "=127.0.0.1:7401").split(",", -1));
    String host = System.getProperty("host", "127.0.0.1");
    InetSocketAddress address =
        new InetSocketAddress(host, Integer.parseInt(System.getProperty("port", "8080")));
    StateOptions options = StateOptions.DEFAULT.withCompareInterval(Duration.ofMinutes(1));
    ShopService service = new ShopService(startNode(id, data, members), options, address);
    Runtime.getRuntime().addShutdownHook(new Thread(service::close));
    System.out.println("node " + id + " serves http://" + host + ":" + service.port());
  }

  /**
   * Starts a node whose log is trimmed up to the newest snapshot. A member is {@code id=host:port}.
   */
  public static RaftLogNode startNode(String id, Path data, List<String> members) {
    RaftLogNode.Builder builder = RaftLogNode.builder(id).cluster("shop");
    for (String member : members) {
      String[] idAndAddress = member.split("=", 2);
      if (idAndAddress.length != 2) {
        throw new IllegalArgumentException("a member must be id=host:port, is " + member);
      }
      builder.member(idAndAddress[0], idAndAddress[1]);
    }
    return builder
        .transport(NettyTransport.builder().build())
        .storage(RocksDbStorage.at(data))
        .log(LOG, LogOptions.builder().retention(Retention.NEEDED).build())
        .start();
  }

  public int port() {
    return http.getAddress().getPort();
  }

  public Replicated<ShopMachine> machine() {
    return machine;
  }

  @Override
  public void close() {
    node.close();
    http.stop(0);
    threads.shutdown();
  }
}
