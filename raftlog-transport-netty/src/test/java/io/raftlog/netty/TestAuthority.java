package io.raftlog.netty;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Instant;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A test certificate authority (CA) that issues certificates and builds TLS contexts that trust it.
 * Validity periods are fixed by default, so they do not depend on the current date.
 */
final class TestAuthority {
  private static final Instant LONG_AGO = Instant.parse("2000-01-01T00:00:00Z");
  private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

  /**
   * JKS is used for speed. PKCS12 spends about 100 ms per context deriving a key from the password.
   */
  private static final String KEY_STORE_TYPE = "JKS";

  private final X509Bundle root;

  private TestAuthority(X509Bundle root) {
    this.root = root;
  }

  static TestAuthority named(String name) {
    try {
      return new TestAuthority(
          template(name, NEVER).setIsCertificateAuthority(true).buildSelfSigned());
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private static CertificateBuilder template(String name, Instant until) {
    return new CertificateBuilder()
        .ecp256()
        .subject("CN=" + name)
        .notBefore(LONG_AGO)
        .notAfter(until);
  }

  /** Issues a certificate for 127.0.0.1, where the nodes of a {@link TestCluster} listen. */
  X509Bundle certificate() {
    return certificateFor("127.0.0.1");
  }

  X509Bundle certificateFor(String host) {
    return issue(template(host, NEVER), host);
  }

  X509Bundle expiredCertificate() {
    return issue(template("expired", LONG_AGO.plusSeconds(3_600)), "127.0.0.1");
  }

  X509Bundle certificateValid(Instant from, Instant until) {
    return issue(template("dated", until).notBefore(from), "127.0.0.1");
  }

  String pem() {
    return root.getCertificatePEM();
  }

  /**
   * Issues a certificate for server authentication only, which is invalid for outgoing connections.
   */
  X509Bundle serverCertificate() {
    return issue(template("server", NEVER).addExtendedKeyUsageServerAuth(), "127.0.0.1");
  }

  private X509Bundle issue(CertificateBuilder builder, String host) {
    try {
      boolean isAddress = Character.isDigit(host.charAt(0));
      return (isAddress ? builder.addSanIpAddress(host) : builder.addSanDnsName(host))
          .buildIssuedBy(root);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Configures a transport to trust this CA, and to present a certificate issued by it. */
  UnaryOperator<NettyTransport.Builder> member() {
    return member(certificate());
  }

  /**
   * Configures a transport to trust this CA, and to present the given certificate, which may be
   * from another CA.
   */
  UnaryOperator<NettyTransport.Builder> member(X509Bundle certificate) {
    SslContext forDialing = forDialing(certificate);
    SslContext forAccepting = forAccepting(certificate);
    return builder -> builder.tls(forDialing, forAccepting);
  }

  /**
   * Configures a transport to trust this CA, present the given certificate, and use only the given
   * TLS version.
   */
  UnaryOperator<NettyTransport.Builder> member(X509Bundle certificate, String protocol) {
    SslContext forDialing = build(dialing(certificate).protocols(protocol));
    SslContext forAccepting = build(accepting(certificate).protocols(protocol));
    return builder -> builder.tls(forDialing, forAccepting);
  }

  /** Returns a client context, which presents no certificate if {@code certificate} is null. */
  SslContext forDialing(@Nullable X509Bundle certificate) {
    return build(dialing(certificate));
  }

  /** Returns a client context with hostname verification disabled. */
  SslContext forDialingAnyHost(X509Bundle certificate) {
    return build(dialing(certificate).endpointIdentificationAlgorithm(null));
  }

  SslContext forAccepting(X509Bundle certificate) {
    return build(accepting(certificate));
  }

  private SslContextBuilder dialing(@Nullable X509Bundle certificate) {
    SslContextBuilder builder = SslContextBuilder.forClient();
    if (certificate != null) {
      builder.keyManager(certificate.getKeyPair().getPrivate(), certificate.getCertificatePath());
    }
    return builder.sslProvider(SslProvider.JDK).trustManager(root.getCertificate());
  }

  private SslContextBuilder accepting(X509Bundle certificate) {
    return SslContextBuilder.forServer(
            certificate.getKeyPair().getPrivate(), certificate.getCertificatePath())
        .sslProvider(SslProvider.JDK)
        .trustManager(root.getCertificate());
  }

  private static SslContext build(SslContextBuilder builder) {
    try {
      return builder.keyStoreType(KEY_STORE_TYPE).build();
    } catch (SSLException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Returns a TLS layer for a {@link RawPeer} that trusts this CA. It presents no certificate if
   * {@code certificate} is null.
   */
  RawPeer.Wire wire(@Nullable X509Bundle certificate) {
    SSLContext context = rawContext(certificate);
    return (tcp, dialed) -> {
      String host = InetAddress.getLoopbackAddress().getHostAddress();
      Socket socket = context.getSocketFactory().createSocket(tcp, host, tcp.getPort(), true);
      ((SSLSocket) socket).setUseClientMode(dialed);
      return socket;
    };
  }

  private SSLContext rawContext(@Nullable X509Bundle certificate) {
    try {
      KeyStore keys = KeyStore.getInstance(KEY_STORE_TYPE);
      keys.load(null, null);
      char[] password = new char[0];
      if (certificate != null) {
        keys.setKeyEntry(
            "key",
            certificate.getKeyPair().getPrivate(),
            password,
            certificate.getCertificatePath());
      }
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(keys, password);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(factory.getKeyManagers(), new TrustManager[] {root.toTrustManager()}, null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
