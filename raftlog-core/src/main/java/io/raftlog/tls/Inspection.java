package io.raftlog.tls;

import io.raftlog.spi.CertificateStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Validates keys by running TLS handshakes in memory, with the same keys on both sides. This
 * applies the same rules as the JDK does on a real connection. Immutable.
 *
 * <p>A renewal is tested here first, so that a wrong key, host name or certificate authority (CA)
 * is detected before any connection uses it. Open connections are kept, so a renewal that the peers
 * reject causes no outage. Accepted keys get a new TLS context, because the old context would
 * resume sessions from a CA that is no longer trusted.
 *
 * <p>The files are polled by content, which also detects a symbolic link that Kubernetes replaces.
 * Spring's watcher for SSL bundles is no substitute: it is off by default, and misses a replaced
 * directory.
 */
final class Inspection {
  private static final List<String> KEY_TYPES = List.of("EC", "RSA", "RSASSA-PSS", "EdDSA", "DSA");

  /**
   * The maximum number of handshake rounds. Each transfers at least one TLS record, and a handshake
   * has about ten.
   */
  private static final int ROUNDS = 50;

  private static final int BUFFER_BYTES = 128 << 10;

  final TlsKeys keys;

  /** The statuses of the node's certificate chain and the CAs, earliest expiry first. */
  final List<CertificateStatus> statuses;

  /** Why the configured CAs rejected the certificate for a server when it was read, if they did. */
  final Optional<String> serverTrustFailure;

  /** Like {@link #serverTrustFailure}, but for both ends of a mutual TLS connection. */
  final Optional<String> mutualTrustFailure;

  private final List<X509Certificate> nodeCertificates = new ArrayList<>();

  Inspection(TlsKeys keys) {
    this.keys = keys;
    List<X509Certificate> all = new ArrayList<>();
    for (var manager : keys.own().getKeyManagers()) {
      if (manager instanceof X509KeyManager holder) {
        KEY_TYPES.stream()
            .flatMap(type -> Stream.ofNullable(holder.getServerAliases(type, null)))
            .flatMap(Stream::of)
            .map(holder::getCertificateChain)
            .forEach(
                chain -> {
                  nodeCertificates.add(chain[0]);
                  all.addAll(List.of(chain));
                });
      }
    }
    if (nodeCertificates.isEmpty()) {
      throw new IllegalArgumentException("there is no private key with a certificate");
    }
    TrustManagerFactory trusted = keys.trusted();
    if (trusted != null) {
      for (var manager : trusted.getTrustManagers()) {
        if (manager instanceof X509TrustManager holder) {
          all.addAll(List.of(holder.getAcceptedIssuers()));
        }
      }
    }
    statuses =
        all.stream()
            .distinct()
            .map(CertificateStatus::of)
            .sorted(Comparator.comparing(CertificateStatus::expiresAt))
            .toList();
    serverTrustFailure = trusted == null ? Optional.empty() : handshakeFailure(keys, null, false);
    mutualTrustFailure = trusted == null ? Optional.empty() : handshakeFailure(keys, null, true);
  }

  /** Whether this is a new certificate that its own CAs accept, but the previous CAs reject. */
  boolean needsNewAuthority(Inspection previous) {
    TrustManagerFactory previousCas = previous.keys.trusted();
    return previousCas != null
        && serverTrustFailure.isEmpty()
        && !nodeCertificates.equals(previous.nodeCertificates)
        && handshakeFailure(new TlsKeys(keys.own(), previousCas), null, false).isPresent();
  }

  /**
   * Returns why every peer would reject these keys at the given time, whichever CAs it trusts.
   * Returns empty if the keys have no such fault.
   */
  Optional<String> fault(Instant now) {
    // One valid certificate is enough, because a key store may still hold an expired certificate
    // beside the one in use.
    if (nodeCertificates.stream().noneMatch(certificate -> isValid(certificate, now))) {
      X509Certificate first = nodeCertificates.get(0);
      return Optional.of(
          "the certificate is valid only from %s to %s"
              .formatted(first.getNotBefore().toInstant(), first.getNotAfter().toInstant()));
    }
    return failureWhenTrusted(null)
        .map(reason -> "the key does not work with the certificate: " + reason);
  }

  private static boolean isValid(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  /**
   * Runs a test handshake in which the client trusts the node's own certificates directly, so that
   * neither the issuer nor the validity period is checked.
   *
   * @param host the host name that the certificate must match, or null to skip hostname
   *     verification
   * @return why the handshake failed, or empty if it succeeded
   */
  Optional<String> failureWhenTrusted(@Nullable String host) {
    try {
      return handshakeFailure(
          new TlsKeys(keys.own(), PemFiles.trusting(nodeCertificates)), host, false);
    } catch (GeneralSecurityException | IOException e) {
      return Optional.of(e.toString());
    }
  }

  private static Optional<String> handshakeFailure(
      TlsKeys keys, @Nullable String host, boolean mutual) {
    SSLContext context = keys.newContext();
    SSLEngine client = context.createSSLEngine(host, -1);
    client.setUseClientMode(true);
    if (host != null) {
      SSLParameters parameters = client.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      client.setSSLParameters(parameters);
    }
    SSLEngine server = context.createSSLEngine();
    server.setUseClientMode(false);
    server.setNeedClientAuth(mutual);
    ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
    try {
      for (int round = 0; round < ROUNDS; round++) {
        step(client, toClient, toServer, received);
        step(server, toServer, toClient, received);
        if (received.position() > 0) {
          return Optional.empty();
        }
      }
      return Optional.of("the test handshake did not complete");
    } catch (SSLException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Advances one side of the handshake. The client sends a byte as soon as it can, which arrives
   * only if both sides have accepted the handshake.
   */
  private static void step(SSLEngine end, ByteBuffer in, ByteBuffer out, ByteBuffer received)
      throws SSLException {
    end.unwrap(in.flip(), received);
    in.compact();
    for (Runnable task = end.getDelegatedTask(); task != null; task = end.getDelegatedTask()) {
      task.run();
    }
    end.wrap(ByteBuffer.allocate(end.getUseClientMode() ? 1 : 0), out);
  }
}
