package io.raftlog.tls;

import io.raftlog.internal.shared.PemText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys from three PEM files. Not thread-safe.
 *
 * <p>Changes are detected by comparing the files' contents, because a copy may preserve the
 * modification time, and Kubernetes swaps a symbolic link.
 */
final class PemFiles implements Supplier<TlsKeys> {
  private static final String PKCS8_LABEL = "PRIVATE KEY";
  private static final List<String> KEY_LABELS =
      List.of(PKCS8_LABEL, "RSA PRIVATE KEY", "EC PRIVATE KEY");

  private final Path chainFile;
  private final Path keyFile;
  private final Path authoritiesFile;
  private List<PemText> contents = List.of();
  private @Nullable TlsKeys keys;

  PemFiles(Path chainFile, Path keyFile, Path authoritiesFile) {
    this.chainFile = chainFile;
    this.keyFile = keyFile;
    this.authoritiesFile = authoritiesFile;
  }

  @Override
  public TlsKeys get() {
    List<PemText> found = List.of(read(chainFile), read(keyFile), read(authoritiesFile));
    if (keys == null || !found.equals(contents)) {
      keys = parse(found.get(0), found.get(1), found.get(2));
      contents = found;
    }
    return keys;
  }

  private static PemText read(Path file) {
    try {
      return PemText.read(file);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read %s: %s".formatted(file, e), e);
    }
  }

  private TlsKeys parse(PemText chainText, PemText keyText, PemText authoritiesText) {
    if (!chainText.hasCertificate()
        && chainText.text().contains(PKCS8_LABEL + "-----")
        && keyText.hasCertificate()) {
      throw new IllegalArgumentException(
          "the certificate and key files are swapped: %s contains a private key, and %s contains a certificate"
              .formatted(chainFile, keyFile));
    }
    List<X509Certificate> chain = chainText.certificates();
    if (chain.size() > 1
        && isIssuerOf(chain.get(0), chain.get(1))
        && !isIssuerOf(chain.get(1), chain.get(0))) {
      throw new IllegalArgumentException(
          "the certificates in %s are in reverse order; put the member's own certificate first, and each issuer after the certificate that it has signed"
              .formatted(chainFile));
    }
    List<X509Certificate> authorities = authoritiesText.certificates();
    PrivateKey key = key(keyText, chain.get(0).getPublicKey());
    try {
      char[] password = new char[0];
      KeyStore store = emptyStore();
      store.setKeyEntry("own", key, password, chain.toArray(Certificate[]::new));
      var own = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      own.init(store, password);
      return new TlsKeys(own, trusting(authorities));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(
          "cannot use %s: %s".formatted(chainFile, e.getMessage()), e);
    }
  }

  private static boolean isIssuerOf(X509Certificate issuer, X509Certificate issued) {
    return issuer.getSubjectX500Principal().equals(issued.getIssuerX500Principal());
  }

  static TrustManagerFactory trusting(List<? extends Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (Certificate authority : authorities) {
      store.setCertificateEntry("authority-" + store.size(), authority);
    }
    var trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(store);
    return trusted;
  }

  /**
   * Creates an empty key store. It stays in memory, so the JKS format suffices; PKCS12 would spend
   * 100 ms deriving a key from the empty password.
   */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private PrivateKey key(PemText pem, PublicKey publicKey) {
    String algorithm = publicKey.getAlgorithm();
    String label =
        KEY_LABELS.stream()
            .filter(each -> pem.text().contains("-----BEGIN " + each + "-----"))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "%s has no line -----BEGIN PRIVATE KEY-----; convert a key in another format with `openssl pkcs8 -topk8 -nocrypt`"
                            .formatted(keyFile)));
    if (!label.equals(PKCS8_LABEL) && pem.text().contains("Proc-Type: 4,ENCRYPTED")) {
      throw new IllegalArgumentException(
          "%s is encrypted; remove its password with `openssl pkcs8 -topk8 -nocrypt`"
              .formatted(keyFile));
    }
    PemText.Block block = pem.blocks(Set.of(label)).get(0);
    try {
      byte[] der = block.decode();
      var encoded =
          new PKCS8EncodedKeySpec(label.equals(PKCS8_LABEL) ? der : Pkcs8.wrap(der, publicKey));
      return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "%s is damaged, or not the %s key of %s".formatted(keyFile, algorithm, chainFile), e);
    }
  }
}
