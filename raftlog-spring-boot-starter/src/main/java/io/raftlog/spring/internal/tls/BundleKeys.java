package io.raftlog.spring.internal.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftlog.tls.TlsKeys;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.JksSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.Assert;

/**
 * Supplies the current keys of an SSL bundle. Not thread-safe.
 *
 * <p>For a bundle that is defined by properties, this class detects changes by comparing the files'
 * contents, as {@code Certificates.ofPem} does. Spring's file watcher is not enough, because it is
 * off by default and misses a replaced directory. Spring still parses the files, because it
 * supports more key formats.
 */
final class BundleKeys implements Supplier<TlsKeys> {
  /** The start of a certificate that is not commented out. */
  private static final Pattern BEGIN =
      Pattern.compile("(?m)^[^#\\n-]*-+BEGIN [A-Z0-9 ]*CERTIFICATE");

  private final String name;
  private final SslBundles bundles;
  private final SslProperties.Bundles properties;
  private final ResourceLoader resources;

  /**
   * The bundle, or the contents of its files, from which the current keys were loaded. Compared
   * with the latest value to detect a change.
   */
  private @Nullable Object version;

  private @Nullable TlsKeys keys;

  BundleKeys(
      String name, SslBundles bundles, SslProperties.Bundles properties, ResourceLoader resources) {
    this.name = name;
    this.bundles = bundles;
    this.properties = properties;
    this.resources = resources;
  }

  @Override
  public TlsKeys get() {
    SslBundle registered = bundles.getBundle(name);
    if (registered instanceof PropertiesSslBundle) {
      PemSslBundleProperties pem = properties.getPem().get(name);
      if (pem != null) {
        return keysOf(() -> contentsOf(pem), () -> PropertiesSslBundle.get(pem, resources));
      }
      JksSslBundleProperties jks = properties.getJks().get(name);
      if (jks != null) {
        return keysOf(() -> contentsOf(jks), () -> PropertiesSslBundle.get(jks, resources));
      }
    }
    return keysOf(() -> registered, () -> registered);
  }

  private TlsKeys keysOf(Supplier<Object> versions, Supplier<SslBundle> loader) {
    Object found = versions.get();
    if (keys == null || !found.equals(version)) {
      SslBundle bundle = loader.get();
      boolean trusts = bundle.getStores().getTrustStore() != null;
      TlsKeys loaded =
          new TlsKeys(
              bundle.getManagers().getKeyManagerFactory(),
              trusts ? bundle.getManagers().getTrustManagerFactory() : null);
      Assert.state(
          keys == null || found.equals(versions.get()),
          "the SSL bundle's files changed while they were being read");
      keys = loaded;
      version = found;
    }
    return keys;
  }

  private List<String> contentsOf(PemSslBundleProperties pem) {
    return Stream.of(pem.getKeystore(), pem.getTruststore())
        .flatMap(store -> Stream.of(certificatesIn(store), read(store.getPrivateKey())))
        .toList();
  }

  private List<String> contentsOf(JksSslBundleProperties jks) {
    return List.of(read(jks.getKeystore().getLocation()), read(jks.getTruststore().getLocation()));
  }

  /**
   * Returns the content of a store's certificate file, and rejects a file with a partly written
   * certificate. Spring would skip that certificate, and so stop trusting its CA.
   */
  private String certificatesIn(PemSslBundleProperties.Store store) {
    String text = read(store.getCertificate());
    long begun = BEGIN.matcher(text).results().count();
    Assert.isTrue(
        begun <= 1 || begun <= Objects.requireNonNull(PemContent.of(text)).getCertificates().size(),
        () ->
            store.getCertificate()
                + " is incomplete: a CERTIFICATE block has no END line, or is corrupt");
    return text;
  }

  /**
   * Returns a file's content, or an empty string if the property is unset or is inline PEM text.
   */
  private String read(@Nullable String location) {
    if (location == null || location.isBlank() || PemContent.isPresentInText(location)) {
      return "";
    }
    try {
      return resources.getResource(location).getContentAsString(ISO_8859_1);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read " + location + ": " + e, e);
    }
  }
}
