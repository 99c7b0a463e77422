package io.raftlog.netty;

import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.raftlog.netty.address.Address;
import io.raftlog.tls.Certificates;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * Registers the hosts that connected clients have dialed, so that {@link Certificates} rejects a
 * renewal that would lock these clients out. Owned by the acceptor's thread.
 */
// Netty's futures may be ignored: adding a listener cannot fail.
@SuppressWarnings("FutureReturnValueIgnored")
final class DialedHosts {
  /** Clients choose the names, and each name costs two test handshakes per renewal. */
  private static final int MAX_HOSTS = 32;

  private record Dialed(Certificates.Use use, Set<SocketChannel> channels) {}

  private final Certificates certificates;
  private final Map<String, Dialed> byHost = new HashMap<>();

  DialedHosts(Certificates certificates) {
    this.certificates = certificates;
  }

  /** Makes a client send the host name (SNI). The JDK omits a name without dots by default. */
  static void announce(SocketChannel channel, Address address) {
    SSLEngine engine = channel.pipeline().get(SslHandler.class).engine();
    SSLParameters parameters = engine.getSSLParameters();
    List<SNIServerName> names = parameters.getServerNames();
    if ((names == null || names.isEmpty())
        && address.host().matches("[A-Za-z]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?")) {
      parameters.setServerNames(List.of(new SNIHostName(address.host())));
      engine.setSSLParameters(parameters);
    }
  }

  /** Protects the host of an authenticated connection until the connection closes. Idempotent. */
  void add(SocketChannel channel) {
    if (!channel.isActive()) {
      return;
    }
    String host = hostOf(channel);
    if (byHost.size() >= MAX_HOSTS && !byHost.containsKey(host)) {
      return;
    }
    Dialed dialed =
        byHost.computeIfAbsent(
            host, same -> new Dialed(certificates.use(host, keys -> {}), new HashSet<>()));
    if (dialed.channels().add(channel)) {
      channel
          .closeFuture()
          .addListener(
              closed -> {
                dialed.channels().remove(channel);
                if (dialed.channels().isEmpty()) {
                  byHost.remove(host);
                  dialed.use().close();
                }
              });
    }
  }

  /** A client that dials an IP address sends no name. */
  private static String hostOf(SocketChannel channel) {
    SSLEngine engine = channel.pipeline().get(SslHandler.class).engine();
    if (engine.getSession() instanceof ExtendedSSLSession session) {
      for (SNIServerName name : session.getRequestedServerNames()) {
        if (name instanceof SNIHostName host) {
          return host.getAsciiName();
        }
      }
    }
    return channel.localAddress().getAddress().getHostAddress();
  }
}
