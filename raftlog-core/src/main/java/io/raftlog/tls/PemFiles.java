package io.raftlog.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys from three PEM files. One thread at a time.
 *
 * <p>It compares the files' contents: a copy may keep the time of the last change, and Kubernetes
 * replaces a link.
 */
final class PemFiles implements Supplier<TlsKeys> {
  /** 1 MiB: four times the public authorities of a Linux distribution. */
  private static final int MAX_FILE_BYTES = 1 << 20;

  private static final String PKCS8_LABEL = "PRIVATE KEY";

  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(?:([A-Za-z0-9+/=\\s]*)-----END \\1-----)?");

  private final Path chainFile;
  private final Path keyFile;
  private final Path authoritiesFile;
  private List<String> contents = List.of();
  private @Nullable TlsKeys keys;

  PemFiles(Path chainFile, Path keyFile, Path authoritiesFile) {
    this.chainFile = chainFile;
    this.keyFile = keyFile;
    this.authoritiesFile = authoritiesFile;
  }

  @Override
  public TlsKeys get() {
    List<String> found = List.of(read(chainFile), read(keyFile), read(authoritiesFile));
    if (keys == null || !found.equals(contents)) {
      keys = parse(found.get(0), found.get(1), found.get(2));
      contents = found;
    }
    return keys;
  }

  private static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new IllegalArgumentException("%s is longer than 1 MiB".formatted(file));
      }
      return new String(bytes, ISO_8859_1);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read %s: %s".formatted(file, e), e);
    }
  }

  private TlsKeys parse(String chainText, String keyText, String authoritiesText) {
    List<Certificate> chain = certificates(chainFile, chainText);
    List<Certificate> authorities = certificates(authoritiesFile, authoritiesText);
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

  /** It stays in memory. PKCS12 would spend a tenth of a second on the empty password. */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private static List<Certificate> certificates(Path file, String text) {
    List<Certificate> certificates = new ArrayList<>();
    for (String block : blocks(file, text, "CERTIFICATE", "")) {
      try {
        var bytes = new ByteArrayInputStream(Base64.getMimeDecoder().decode(block));
        certificates.add(CertificateFactory.getInstance("X.509").generateCertificate(bytes));
      } catch (GeneralSecurityException | IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "%s has a damaged certificate: %s".formatted(file, e), e);
      }
    }
    return certificates;
  }

  private PrivateKey key(String text, PublicKey publicKey) {
    String algorithm = publicKey.getAlgorithm();
    String label =
        Stream.of(PKCS8_LABEL, "RSA PRIVATE KEY", "EC PRIVATE KEY")
            .filter(each -> text.contains("-----BEGIN " + each + "-----"))
            .findFirst()
            .orElse(PKCS8_LABEL);
    if (!label.equals(PKCS8_LABEL) && text.contains("Proc-Type: 4,ENCRYPTED")) {
      throw new IllegalArgumentException(
          "%s is encrypted; remove its password with `openssl pkcs8 -topk8 -nocrypt`"
              .formatted(keyFile));
    }
    String advice = "; convert a key in another format with `openssl pkcs8 -topk8 -nocrypt`";
    String block = blocks(keyFile, text, label, advice).get(0);
    try {
      byte[] der = Base64.getMimeDecoder().decode(block);
      var encoded =
          new PKCS8EncodedKeySpec(label.equals(PKCS8_LABEL) ? der : Pkcs8.wrap(der, publicKey));
      return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "%s is damaged, or not the %s key of %s".formatted(keyFile, algorithm, chainFile), e);
    }
  }

  /** The Base64 of all blocks with that label: at least one. */
  private static List<String> blocks(Path file, String text, String label, String advice) {
    List<String> blocks = new ArrayList<>();
    for (Matcher block = BLOCK.matcher(text); block.find(); ) {
      if (block.group(1).equals(label)) {
        if (block.group(2) == null) {
          throw new IllegalArgumentException(
              "%s is incomplete: a %s block has no END line".formatted(file, label));
        }
        blocks.add(block.group(2));
      }
    }
    if (blocks.isEmpty()) {
      throw new IllegalArgumentException(
          "%s has no line -----BEGIN %s----- in ASCII%s".formatted(file, label, advice));
    }
    return blocks;
  }
}
