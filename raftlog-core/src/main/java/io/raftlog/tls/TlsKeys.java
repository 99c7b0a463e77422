package io.raftlog.tls;

import java.security.GeneralSecurityException;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * One version of a node's key, certificate and authorities. The factories are initialized, and do
 * not change.
 *
 * @param own has the private key and its chain of certificates
 * @param trusted has the authorities; null for a server that asks its clients for no certificate
 */
public record TlsKeys(KeyManagerFactory own, @Nullable TrustManagerFactory trusted) {
  /** Checks that there is a key. */
  public TlsKeys {
    Objects.requireNonNull(own, "own must not be null");
  }

  /**
   * Makes a context of the JDK.
   *
   * @return a new context, which resumes no session of another one
   * @throws IllegalStateException when the JDK refuses the factories
   */
  public SSLContext newContext() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(own.getKeyManagers(), trusted == null ? null : trusted.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a TLS context: " + e.getMessage(), e);
    }
  }
}
