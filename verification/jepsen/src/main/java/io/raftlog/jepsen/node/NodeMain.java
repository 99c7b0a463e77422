package io.raftlog.jepsen.node;

import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.LogOptions;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.StateOptions;
import io.raftlog.netty.NettyClients;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.tls.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/** Runs the process in a container: a node, and a port through which the harness controls it. */
public final class NodeMain {
  /** The port for connections of other nodes. */
  public static final int RAFT_PORT = 7400;

  /** The port for connections of the harness. */
  public static final int CONTROL_PORT = 7500;

  /** The port for connections of a {@link ClientMain}. */
  static final int CLIENT_PORT = 7700;

  /**
   * The system property that names a directory with {@link #CERTIFICATE_FILE} and {@link
   * #KEY_FILE}. If it is set, the node runs as in production, with TLS and default log options.
   */
  public static final String TLS_PROPERTY = "tls";

  public static final String CERTIFICATE_FILE = "tls.crt";
  public static final String KEY_FILE = "tls.key";

  static final String CLUSTER_ID = "jepsen";
  static final String TOKEN = "token-of-the-jepsen-clients";

  /** The role in the status of a node that knows that it was removed. */
  public static final String REMOVED = "REMOVED";

  /**
   * The local port of the proxy for the first member. The proxy ports are fixed, so that a member
   * has the same address on all nodes.
   */
  private static final int FIRST_PROXY_PORT = 7600;

  /** The name of the log. */
  public static final String LOG_ID = "jepsen";

  /** The name of the state machine's log. */
  static final String MACHINE_LOG_ID = "machine";

  /** The error of a request for a created log that the node does not have, or not yet. */
  public static final String NO_SUCH_LOG = "NoSuchLog";

  /**
   * The error returned when no registered producer matches an append's version and sequence number;
   * see {@link Producers}.
   */
  public static final String NO_SUCH_PRODUCER = "NoSuchProducer";

  /**
   * Shorter than the workload clients' response timeout, so that they receive raftlog's own report
   * of an unknown outcome.
   */
  private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(8);

  /** Small, so that many reads go to the disk. */
  private static final long CACHE_BYTES = 1 << 20;

  /** Sets a low snapshot threshold, so that snapshots are taken as often as their size allows. */
  private static final StateOptions STATE_OPTIONS =
      StateOptions.DEFAULT.withSnapshotBytes(4 << 10).withCompareInterval(Duration.ofSeconds(10));

  private NodeMain() {}

  /** The options that all logs share. */
  static LogOptions.Builder logOptions() {
    return LogOptions.builder().appendTimeout(APPEND_TIMEOUT).cacheBytes(CACHE_BYTES);
  }

  /**
   * Runs a node until the process receives a signal to end, and closes it then.
   *
   * @param arguments the node's id; its data directory; {@code direct}, or {@code proxied} if this
   *     process shapes the links; and for each member {@code id=address}
   * @throws IOException if a port cannot be bound
   */
  public static void main(String[] arguments) throws IOException {
    haltOnUncaughtExceptions();
    String id = arguments[0];
    boolean proxied = arguments[2].equals("proxied");
    Map<String, String> addresses = new LinkedHashMap<>();
    for (int i = 3; i < arguments.length; i++) {
      String[] member = arguments[i].split("=", 2);
      addresses.put(member[0], member[1]);
    }
    String host = addresses.get(id);
    Map<String, LinkProxy> links = new LinkedHashMap<>();
    NettyTransport.Builder transport = NettyTransport.builder().bindAddress(host + ":" + RAFT_PORT);
    String tls = System.getProperty(TLS_PROPERTY);
    if (tls != null) {
      Path certificate = Path.of(tls, CERTIFICATE_FILE);
      transport.tls(Certificates.ofPem(certificate, Path.of(tls, KEY_FILE), certificate));
    } else {
      transport.withoutTls();
    }
    RaftLogNode.Builder builder =
        RaftLogNode.builder(id)
            .cluster(CLUSTER_ID)
            .transport(transport.build())
            .storage(RocksDbStorage.at(Path.of(arguments[1])))
            .log(LOG_ID, tls == null ? logOptions().build() : LogOptions.DEFAULT)
            .log(MACHINE_LOG_ID, logOptions().retention(Retention.NEEDED).build());
    for (Map.Entry<String, String> member : addresses.entrySet()) {
      String address = member.getValue() + ":" + RAFT_PORT;
      if (proxied) {
        LinkProxy link =
            LinkProxy.to(member.getValue(), RAFT_PORT, FIRST_PROXY_PORT + links.size());
        links.put(member.getKey(), link);
        address = link.address();
      }
      builder.member(member.getKey(), address);
      member.setValue(address);
    }
    RaftLogNode node = builder.start();
    Replicated<Registers> machine = node.replicated(MACHINE_LOG_ID, Registers::new, STATE_OPTIONS);
    // TLS is not needed, because only this run's containers are on the network.
    node.serveClients(
        NettyClients.listen(host + ":" + CLIENT_PORT).withoutTls(),
        ClientAccess.ofToken(TOKEN, ClientRights.of("jepsen").allowAll("*")));
    Runtime.getRuntime().addShutdownHook(new Thread(node::close, "close"));
    new ControlServer(newSession(id), new MemberCommands(node, machine, addresses, links))
        .listen(CONTROL_PORT);
  }

  static void haltOnUncaughtExceptions() {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, e) -> {
          e.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
  }

  /** Makes a name for this process, which differs after each start. */
  static String newSession(String id) {
    return id + "/" + UUID.randomUUID().toString().substring(0, 8);
  }
}
