package io.raftlog.netty;

import io.netty.util.NetUtil;
import io.raftlog.netty.internal.address.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Connects clients to members over TCP, on a separate port from replication. TLS is required except
 * on loopback. Only the member presents a certificate; the client authenticates with a token.
 *
 * <pre>{@code
 * node.serveClients(NettyClients.listen("0.0.0.0:7600").tls(certificates), access);
 *
 * RaftLogClient.builder().transport(NettyClients.dial("orders:7600").tls(Path.of("ca.crt")))
 * }</pre>
 */
public final class NettyClients {
  private NettyClients() {}

  /**
   * Creates the acceptor with which a member listens for clients.
   *
   * @param address {@code host:port} to listen on; port 0 selects a free port
   * @return the acceptor to pass to {@link io.raftlog.RaftLogNode#serveClients}
   * @throws IllegalArgumentException when the address is malformed
   */
  public static NettyAcceptor listen(String address) {
    String text = address.strip();
    boolean takesAnyPort = text.endsWith(":0");
    Address parsed = parse(takesAnyPort ? text + "1" : text, address);
    return new NettyAcceptor(takesAnyPort ? new Address(parsed.host(), 0) : parsed);
  }

  /**
   * Creates a client's transport. It tries the addresses in turn, starting with a random address. A
   * host name is resolved on every attempt, and may refer to several members or a load balancer. If
   * the lookup fails or takes more than 500 ms, the name's last known addresses are used.
   *
   * @param addresses one or more of {@code host:port}; each may also be a comma-separated list
   * @return the transport to pass to {@link io.raftlog.RaftLogClient.Builder#transport}
   * @throws IllegalArgumentException when there is no address, or one is malformed
   */
  public static NettyDialer dial(String... addresses) {
    List<Address> parsed =
        Stream.of(String.join(",", addresses).split("[,\\s]+", -1))
            .filter(text -> !text.isEmpty())
            .map(text -> parse(text, text))
            .distinct()
            .toList();
    if (parsed.isEmpty()) {
      throw new IllegalArgumentException("a client needs the address of a member, as host:port");
    }
    return new NettyDialer(parsed);
  }

  private static Address parse(String text, String given) {
    try {
      return Address.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("address \"" + given + "\" " + e.getMessage(), e);
    }
  }

  /** Whether an address is a loopback address, without resolving it. */
  static boolean isLoopback(Address address) {
    try {
      return address.isLiteral()
          ? InetAddress.getByAddress(NetUtil.createByteArrayFromIpAddressString(address.host()))
              .isLoopbackAddress()
          : address.host().equalsIgnoreCase("localhost");
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
