package io.raftlog.benchmarks.contender;

import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.LogOptions;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.harness.FreePorts;
import io.raftlog.netty.NettyClients;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.spi.NodeStorage;
import java.util.List;
import java.util.function.UnaryOperator;

/** Starts raftlog nodes with Netty and RocksDB, both with default settings. */
public final class RaftLogNodes {
  /** The name of every cluster. */
  public static final String CLUSTER = "benchmarks";

  /** The name of the log whose keys the nodes index, if a workload creates it. */
  public static final String INDEXED_LOG = "indexed";

  private static final String TOKEN = "token-of-the-benchmarks";

  private RaftLogNodes() {}

  /**
   * Starts a node.
   *
   * @param seat the node's place in the cluster
   * @param logs the names of the node's logs
   * @param options the options of all logs
   * @param storage wraps the node's storage; the identity to leave it as it is
   * @return the node
   */
  public static RaftLogNode start(
      Seat seat, List<String> logs, LogOptions options, UnaryOperator<NodeStorage> storage) {
    return builder(seat, logs, options, storage).start();
  }

  /** Configures the node that {@link #start} would start. */
  public static RaftLogNode.Builder builder(
      Seat seat, List<String> logs, LogOptions options, UnaryOperator<NodeStorage> storage) {
    RaftLogNode.Builder builder =
        RaftLogNode.builder("n" + seat.replica())
            .cluster(CLUSTER)
            .indexKeys(INDEXED_LOG)
            .transport(NettyTransport.builder().build())
            .storage(storage.apply(RocksDbStorage.at(seat.directory())));
    logs.forEach(log -> builder.log(log, options));
    for (int i = 0; i < seat.ports().size(); i++) {
      builder.member("n" + i, address(seat, i));
    }
    return builder;
  }

  /** Lets clients use all logs of a node, without TLS. Returns the address that is bound. */
  public static String serveClients(RaftLogNode node, String address) {
    ClientAccess access = ClientAccess.ofToken(TOKEN, ClientRights.of("load").allowAll("*"));
    return node.serveClients(NettyClients.listen(address), access).address();
  }

  /** Starts a client for a comma-separated list of member addresses. */
  public static RaftLogClient connect(String addresses) {
    return RaftLogClient.builder()
        .cluster(CLUSTER)
        .token(TOKEN)
        .transport(NettyClients.dial(addresses))
        .start();
  }

  /** The address of a replica in the seat's cluster. */
  public static String address(Seat seat, int replica) {
    return FreePorts.HOST + ":" + seat.ports().get(replica);
  }
}
