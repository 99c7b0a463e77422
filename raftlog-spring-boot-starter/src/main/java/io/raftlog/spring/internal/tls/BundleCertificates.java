package io.raftlog.spring.internal.tls;

import io.raftlog.tls.Certificates;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.io.ApplicationResourceLoader;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.Assert;

/**
 * Caches one {@link Certificates} for each SSL bundle, so that the transport and the admin endpoint
 * accept or reject a renewed certificate together. Thread-safe.
 */
public final class BundleCertificates {
  private final BeanFactory beans;
  private final ResourceLoader resources;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, Certificates> byBundle = new HashMap<>();

  public BundleCertificates(BeanFactory beans, ResourceLoader resources) {
    this.beans = beans;
    // Treat a location without a prefix as a file path, as Spring's SslAutoConfiguration does.
    this.resources = ApplicationResourceLoader.get(resources, true);
  }

  public SslBundle bundle(String name) {
    return beans.getBean(SslBundles.class).getBundle(name);
  }

  public Certificates of(String name) {
    lock.lock();
    try {
      return byBundle.computeIfAbsent(name, this::watch);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the trust manager for a client, which has no certificate of its own. */
  public BundleTrust trust(String name) {
    BundleKeys keys = keys(name);
    Assert.notNull(
        keys.get().trusted(),
        "the SSL bundle \"%s\" of a client needs a truststore with the members' CA certificate"
            .formatted(name));
    beans
        .getBean(SslBundles.class)
        .addBundleUpdateHandler(
            name, bundle -> {}); // Silences Spring's warning that reloading is unsupported.
    return new BundleTrust(keys);
  }

  private BundleKeys keys(String name) {
    SslProperties ssl = beans.getBeanProvider(SslProperties.class).getIfUnique(SslProperties::new);
    return new BundleKeys(name, beans.getBean(SslBundles.class), ssl.getBundle(), resources);
  }

  private Certificates watch(String name) {
    Certificates certificates = Certificates.of(name, keys(name));
    // Check the certificates when Spring reports an update. Without a handler, Spring would also
    // warn that the bundle's user may not support reloading.
    beans.getBean(SslBundles.class).addBundleUpdateHandler(name, bundle -> certificates.check());
    return certificates;
  }
}
