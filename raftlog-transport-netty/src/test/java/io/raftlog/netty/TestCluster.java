package io.raftlog.netty;

import static org.awaitility.Awaitility.await;

import io.raftlog.NodeId;
import io.raftlog.NodeStartException;
import io.raftlog.netty.internal.address.Address;
import io.raftlog.spi.Frame;
import io.raftlog.spi.TransportContext;
import io.raftlog.testkit.FreePorts;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Real transports on loopback, whose nodes are called n1, n2, and so on. */
final class TestCluster implements AutoCloseable {
  static final String ID = "test-cluster";

  /** Timeouts that are short enough for a test to wait for, but long enough for a busy machine. */
  static final Timing FAST =
      new Timing(
          Duration.ofMillis(500),
          Duration.ofMillis(100),
          Duration.ofMillis(600),
          Duration.ofMillis(10),
          Duration.ofMillis(100),
          Duration.ZERO);

  /**
   * Reconnects quickly, but never pings or times out during a test. Use this timing for tests that
   * are not about timeouts, so that stalls on a busy machine cannot fail them.
   */
  static final Timing CALM =
      new Timing(
          Duration.ofMinutes(10),
          Duration.ofMinutes(10),
          Duration.ofMinutes(10),
          Duration.ofMillis(10),
          Duration.ofMillis(100),
          Duration.ofMinutes(10));

  /** Like {@link #CALM}, but with a reconnect backoff that is longer than any test. */
  static final Timing PATIENT =
      new Timing(
          CALM.handshake(),
          CALM.pingInterval(),
          CALM.silenceLimit(),
          Duration.ofMinutes(10),
          Duration.ofMinutes(10),
          CALM.unreachableWarning());

  /** Like {@link #CALM}, but disconnects a peer that does not respond to pings. */
  static final Timing SILENCE_ENDS =
      new Timing(
          CALM.handshake(),
          FAST.pingInterval(),
          FAST.silenceLimit(),
          CALM.minBackoff(),
          CALM.maxBackoff(),
          CALM.unreachableWarning());

  /**
   * A host name that never resolves. Its first label exceeds the DNS limit of 63 characters, so the
   * lookup fails without waiting for a name server.
   */
  static final String UNRESOLVABLE = "x".repeat(64) + ".invalid";

  private final UnaryOperator<NettyTransport.Builder> configuration;
  private final Map<NodeId, String> addresses;
  private final Map<NodeId, UUID> incarnations = new HashMap<>();

  /** The running members in start order, which is also the order in which they are closed. */
  private final Map<NodeId, Member> members = new LinkedHashMap<>();

  /** A started transport and its listener. */
  record Member(NettyTransport transport, RecordingListener listener) {
    void send(String to, Frame frame) {
      transport.send(new NodeId(to), frame);
    }

    RunningTransport running() {
      return Objects.requireNonNull(transport.running());
    }

    PeerDialer dialer(String to) {
      return Objects.requireNonNull(running().dialer(new NodeId(to)));
    }
  }

  private TestCluster(
      Map<NodeId, String> addresses, UnaryOperator<NettyTransport.Builder> configuration) {
    this.addresses = addresses;
    this.configuration = configuration;
  }

  /** Starts the given number of nodes, with default settings, and waits until all are connected. */
  static TestCluster of(int nodes) {
    return of(nodes, builder -> builder);
  }

  static TestCluster of(int nodes, UnaryOperator<NettyTransport.Builder> configuration) {
    return startedOnFreePorts(nodes, nodes, configuration);
  }

  /** Like {@link #of}, but starts only n1. The test can start or simulate the other nodes. */
  static TestCluster alone(int nodes, UnaryOperator<NettyTransport.Builder> configuration) {
    return startedOnFreePorts(nodes, 1, configuration);
  }

  /**
   * Starts the nodes on free ports. Retries with new ports if another process binds a chosen port
   * first.
   */
  private static TestCluster startedOnFreePorts(
      int nodes, int started, UnaryOperator<NettyTransport.Builder> configuration) {
    for (int attempt = 0; ; attempt++) {
      TestCluster cluster = new TestCluster(freeAddresses(nodes), configuration);
      try {
        for (int i = 1; i <= started; i++) {
          cluster.start("n" + i);
        }
        cluster.awaitConnected();
        return cluster;
      } catch (NodeStartException e) {
        cluster.close();
        if (attempt == 5) {
          throw e;
        }
      }
    }
  }

  static Map<NodeId, String> freeAddresses(int nodes) {
    Map<NodeId, String> addresses = new HashMap<>();
    for (int i = 1; i <= nodes; i++) {
      addresses.put(new NodeId("n" + i), "127.0.0.1:" + FreePorts.next());
    }
    return addresses;
  }

  /** Returns NIO, plus epoll if it is available. */
  static Set<IoBackend> backends() {
    return EnumSet.of(IoBackend.NIO, IoBackend.best());
  }

  Member start(String name) {
    return start(name, configuration);
  }

  /** Starts a node with its own configuration instead of the cluster's. */
  Member start(String name, UnaryOperator<NettyTransport.Builder> configuration) {
    NodeId id = new NodeId(name);
    RecordingListener listener = new RecordingListener();
    NettyTransport transport = configuration.apply(NettyTransport.builder()).build();
    transport.start(contextOf(name), listener);
    Member member = new Member(transport, listener);
    members.put(id, member);
    return member;
  }

  TransportContext contextOf(String name) {
    return new TransportContext(ID, new NodeId(name), incarnationOf(name), addresses);
  }

  UUID incarnationOf(String name) {
    return incarnations.computeIfAbsent(new NodeId(name), id -> UUID.randomUUID());
  }

  void stop(String name) {
    Member member = members.remove(new NodeId(name));
    if (member != null) {
      member.transport().close();
    }
  }

  /** Waits until every started node can send to every other one. */
  void awaitConnected() {
    await()
        .until(
            () ->
                members.entrySet().stream()
                    .allMatch(
                        member ->
                            members.keySet().stream()
                                .filter(peer -> !peer.equals(member.getKey()))
                                .allMatch(
                                    peer -> member.getValue().dialer(peer.value()).isConnected())));
  }

  Member node(String name) {
    Member member = members.get(new NodeId(name));
    if (member == null) {
      throw new IllegalArgumentException("not started: " + name);
    }
    return member;
  }

  int portOf(String name) {
    String address = addresses.getOrDefault(new NodeId(name), "");
    return Address.parse(address).port();
  }

  @Override
  public void close() {
    members.values().forEach(member -> member.transport().close());
  }
}
