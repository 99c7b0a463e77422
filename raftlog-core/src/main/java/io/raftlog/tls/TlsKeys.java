package io.raftlog.tls;

import java.security.GeneralSecurityException;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * One version of a node's private key, certificate and trusted certificate authorities (CAs). Both
 * factories must be initialized, and must not change afterwards.
 *
 * @param own provides the private key and its certificate chain
 * @param trusted provides the trusted CAs; null for a server that does not request client
 *     certificates
 */
public record TlsKeys(KeyManagerFactory own, @Nullable TrustManagerFactory trusted) {
  /** Checks that there is a key. */
  public TlsKeys {
    Objects.requireNonNull(own, "own must not be null");
  }

  /**
   * Creates a JDK {@code SSLContext} from these keys.
   *
   * @return a new context that shares no sessions with other contexts
   * @throws IllegalStateException when the JDK rejects the factories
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
