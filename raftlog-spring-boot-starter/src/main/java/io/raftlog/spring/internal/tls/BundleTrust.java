package io.raftlog.spring.internal.tls;

import io.raftlog.tls.TlsKeys;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies a member against the bundle's current CA certificates, so that the CA can be rotated
 * without restarting the client. Called only by the thread of the client's dialer.
 */
final class BundleTrust extends X509ExtendedTrustManager {
  private final Supplier<TlsKeys> keys;

  BundleTrust(Supplier<TlsKeys> keys) {
    this.keys = keys;
  }

  private X509ExtendedTrustManager current() throws CertificateException {
    try {
      return (X509ExtendedTrustManager)
          Objects.requireNonNull(keys.get().trusted()).getTrustManagers()[0];
    } catch (RuntimeException e) {
      throw new CertificateException("cannot load the CA certificates: " + e.getMessage(), e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    current().checkServerTrusted(chain, type, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    current().checkServerTrusted(chain, type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    current().checkServerTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("a client accepts no connections");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
