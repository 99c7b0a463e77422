package io.raftlog.spring;

import io.raftlog.tls.Certificates;
import io.raftlog.tls.TlsKeys;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Gives the keys of an SSL bundle, new ones when Spring has reloaded it. One thread at a time. */
final class BundleCertificates implements Supplier<TlsKeys> {
  private final SslBundles bundles;
  private final String name;
  private @Nullable SslBundle seen;
  private @Nullable TlsKeys keys;

  private BundleCertificates(SslBundles bundles, String name) {
    this.bundles = bundles;
    this.name = name;
  }

  static Certificates of(SslBundles bundles, String name) {
    Certificates certificates = Certificates.of(name, new BundleCertificates(bundles, name));
    // Without a handler Spring warns that the bundle's user may not support reloading.
    bundles.addBundleUpdateHandler(name, bundle -> certificates.check());
    return certificates;
  }

  @Override
  public TlsKeys get() {
    SslBundle bundle = bundles.getBundle(name);
    if (keys == null || !bundle.equals(seen)) {
      boolean trusts = bundle.getStores().getTrustStore() != null;
      keys =
          new TlsKeys(
              bundle.getManagers().getKeyManagerFactory(),
              trusts ? bundle.getManagers().getTrustManagerFactory() : null);
      seen = bundle;
    }
    return keys;
  }
}
