package io.raftlog.netty;

import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.raftlog.netty.internal.address.Address;
import io.raftlog.tls.Certificates;
import io.raftlog.tls.TlsKeys;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509KeyManager;

/**
 * Registers with {@link Certificates} the host names that clients use to reach this member, so that
 * a renewed certificate is rejected if it is not valid for one of these names. A host stays
 * registered after its clients have disconnected, because they may return in a failover.
 * Thread-safe.
 */
final class DialedHosts {
  /**
   * The maximum number of registered hosts. A limit is needed because clients choose the names, and
   * each name costs two test handshakes per certificate renewal.
   */
  private static final int MAX_HOSTS = 32;

  /** The subject alternative name types that identify a host: dNSName and iPAddress of RFC 5280. */
  private static final Set<Object> HOST_NAME_TYPES = Set.of(2, 7);

  private final Certificates certificates;
  private final Map<String, Certificates.Use> byHost = new ConcurrentHashMap<>();
  private volatile boolean isClosed;
  private volatile boolean hasProvisionalHosts = true;

  /**
   * Provisional registrations for all host names in the current certificate. They are dropped when
   * the first client has authenticated; until then, it is unknown which host name clients use.
   */
  private final List<Certificates.Use> provisionalHosts;

  DialedHosts(Certificates certificates) {
    this.certificates = certificates;
    Set<String> hosts = new TreeSet<>();
    certificates.useAsServer(null, keys -> addHosts(keys, hosts)).close();
    this.provisionalHosts =
        hosts.stream()
            .limit(MAX_HOSTS)
            .map(host -> certificates.useAsServer(host, keys -> {}))
            .toList();
  }

  private static void addHosts(TlsKeys keys, Set<String> hosts) {
    for (KeyManager manager : keys.own().getKeyManagers()) {
      if (manager instanceof X509KeyManager own) {
        Stream.of("RSA", "EC", "EdDSA")
            .map(type -> own.chooseServerAlias(type, null, null))
            .filter(Objects::nonNull)
            .forEach(alias -> hosts.addAll(hostsOf(own.getCertificateChain(alias)[0])));
      }
    }
  }

  /**
   * Returns the DNS names and IP addresses for which a certificate is valid. A wildcard is replaced
   * with an example label, so {@code *.example.org} becomes {@code any.example.org}.
   */
  private static List<String> hostsOf(X509Certificate certificate) {
    try {
      return Stream.ofNullable(certificate.getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .filter(name -> HOST_NAME_TYPES.contains(name.get(0)))
          .map(name -> name.get(1).toString().replace("*", "any"))
          .toList();
    } catch (CertificateParsingException e) {
      // Ignore names that cannot be parsed, because no client can verify them either.
      return List.of();
    }
  }

  /** Unregisters all hosts. Idempotent. */
  void close() {
    isClosed = true;
    provisionalHosts.forEach(Certificates.Use::close);
    byHost.values().forEach(Certificates.Use::close);
  }

  /** Makes a client send the host name (SNI). The JDK omits a name without dots by default. */
  static void setSniHostName(SocketChannel channel, Address address) {
    SSLEngine engine = channel.pipeline().get(SslHandler.class).engine();
    SSLParameters parameters = engine.getSSLParameters();
    List<SNIServerName> names = parameters.getServerNames();
    if ((names == null || names.isEmpty())
        && address.host().matches("[A-Za-z]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?")) {
      parameters.setServerNames(List.of(new SNIHostName(address.host())));
      engine.setSSLParameters(parameters);
    }
  }

  /** Registers the host that an authenticated client has dialed. Idempotent. */
  void add(SocketChannel channel) {
    if (!channel.isActive() || byHost.size() >= MAX_HOSTS) {
      return;
    }
    byHost.computeIfAbsent(hostOf(channel), host -> certificates.useAsServer(host, keys -> {}));
    if (isClosed) {
      close();
    } else if (hasProvisionalHosts) {
      hasProvisionalHosts = false;
      provisionalHosts.forEach(Certificates.Use::close);
    }
  }

  /**
   * Returns the host that the client dialed: its SNI name, or the local IP address if it sent none.
   */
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
