package io.raftlog.trials.cluster;

import io.raftlog.LogStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.faults.FaultyStorage;
import io.raftlog.harness.faults.FaultyTransport;
import io.raftlog.harness.faults.KillSwitch;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.nio.file.Path;
import java.util.Map;

/**
 * One node of a {@link Cluster}. It can be cut off from its network and its disk, closed and
 * restarted. Thread-safe.
 */
public final class Member implements AutoCloseable {
  /** The name of the only log. */
  public static final String LOG_ID = "lines";

  private static final String CLUSTER_ID = "trial";

  private final String id;
  private final Path directory;
  private final Map<String, String> addresses;
  private volatile Session session;

  private record Session(RaftLogNode node, FaultyTransport transport, KillSwitch killSwitch) {}

  private Member(String id, Path directory, Map<String, String> addresses) {
    this.id = id;
    this.directory = directory;
    this.addresses = addresses;
    this.session = begin();
  }

  /**
   * Starts a node.
   *
   * @param id the node's ID
   * @param directory the directory for the node's data
   * @param addresses the addresses of all members by ID, including this one
   */
  public static Member start(String id, Path directory, Map<String, String> addresses) {
    return new Member(id, directory, addresses);
  }

  /**
   * Starts a node in a child process, without fault injection. A {@code Member} can later open the
   * same data directory.
   */
  public static RaftLog startInChild(NodeMain main) {
    return main.builder(CLUSTER_ID)
        .transport(NettyTransport.builder().build())
        .storage(RocksDbStorage.at(main.data()))
        .log(LOG_ID)
        .start()
        .log(LOG_ID);
  }

  private Session begin() {
    KillSwitch killSwitch = new KillSwitch();
    FaultyTransport transport = new FaultyTransport(NettyTransport.builder().build(), killSwitch);
    FaultyStorage storage = new FaultyStorage(RocksDbStorage.at(directory), killSwitch);
    RaftLogNode.Builder builder = RaftLogNode.builder(id).cluster(CLUSTER_ID);
    addresses.forEach(builder::member);
    RaftLogNode node = builder.transport(transport).storage(storage).log(LOG_ID).start();
    return new Session(node, transport, killSwitch);
  }

  public String id() {
    return id;
  }

  public Path directory() {
    return directory;
  }

  /** Returns the log of the most recently started node, even if that node was cut off. */
  public RaftLog log() {
    return session.node.log(LOG_ID);
  }

  public LogStatus status() {
    return log().status();
  }

  public boolean isDead() {
    return session.killSwitch.isFlipped();
  }

  /**
   * Cuts the node off from its network and its disk at the same instant. {@link KillSwitch}
   * describes how closely that resembles a crash.
   */
  public void cutOff() {
    session.killSwitch.flip();
  }

  /** Closes the sockets of a node that was cut off, as an operating system does for a process. */
  public void closeSockets() {
    session.transport.close();
  }

  /** Waits until the threads of the node have ended, and starts it again from its directory. */
  public void restart() {
    session.node.close();
    session = begin();
  }

  @Override
  public void close() {
    session.node.close();
  }
}
