package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftlog.tls.Certificates;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

class BundleCertificatesTest {
  @Test
  void shouldTakeAReloadedBundleUnlessItIsWrong() throws Exception {
    // given
    X509Bundle first = issue("CN=first");
    X509Bundle second = issue("CN=second");
    var bundles = new DefaultSslBundleRegistry("nodes", bundle(first, first.getPrivateKeyPEM()));
    Certificates certificates = BundleCertificates.of(bundles, "nodes");

    // when, then: the key is not yet written, or only half
    bundles.updateBundle("nodes", bundle(second, first.getPrivateKeyPEM()));
    assertThat(certificates.check().orElseThrow()).contains("the key does not work");
    bundles.updateBundle("nodes", bundle(second, second.getPrivateKeyPEM().substring(0, 60)));
    assertThat(certificates.check()).isPresent();
    assertThat(certificates.status().get(0).subject()).isEqualTo("CN=first");

    // when, then
    bundles.updateBundle("nodes", bundle(second, second.getPrivateKeyPEM()));
    assertThat(certificates.status().get(0).subject()).isEqualTo("CN=second");
  }

  private static X509Bundle issue(String subject) throws Exception {
    return new CertificateBuilder()
        .subject(subject)
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  private static SslBundle bundle(X509Bundle own, String key) {
    var certificate = PemSslStoreDetails.forCertificate(own.getCertificatePEM());
    return SslBundle.of(new PemSslStoreBundle(certificate.withPrivateKey(key), certificate));
  }
}
