package io.raftlog;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * When a certificate expires that a node shows or trusts, and whether its renewal is refused.
 *
 * @param subject whose certificate it is, such as {@code CN=n1}
 * @param expiresAt the last moment at which it is valid
 * @param dueAt from when on it should have been renewed, and causes warnings
 * @param refusal why the node refuses the files, or other source, that should replace it. A node
 *     that restarts would have only those. Empty when the source has the keys in use
 */
public record CertificateStatus(
    String subject, Instant expiresAt, Instant dueAt, Optional<String> refusal) {
  /** 30 days: enough to get a certificate from an authority that people operate. */
  private static final Duration NOTICE = Duration.ofDays(30);

  /** Checks that nothing is null. */
  public CertificateStatus {
    Objects.requireNonNull(subject, "subject must not be null");
    Objects.requireNonNull(expiresAt, "expiresAt must not be null");
    Objects.requireNonNull(dueAt, "dueAt must not be null");
    Objects.requireNonNull(refusal, "refusal must not be null");
  }

  /**
   * A status without a refused renewal.
   *
   * @param subject whose certificate it is
   * @param expiresAt the last moment at which it is valid
   * @param dueAt from when on it should have been renewed
   */
  public CertificateStatus(String subject, Instant expiresAt, Instant dueAt) {
    this(subject, expiresAt, dueAt, Optional.empty());
  }

  /**
   * Describes a certificate. It is due 30 days before its end, or for the last quarter of its life
   * if that is shorter: a short-lived certificate that is renewed in time causes no warning.
   *
   * @param certificate any certificate
   * @return its status
   */
  public static CertificateStatus of(X509Certificate certificate) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration quarter = Duration.between(certificate.getNotBefore().toInstant(), end).dividedBy(4);
    return new CertificateStatus(
        certificate.getSubjectX500Principal().getName(),
        end,
        end.minus(quarter.compareTo(NOTICE) < 0 ? quarter : NOTICE));
  }

  /**
   * Whether the certificate expires soon, or has expired.
   *
   * @param now the present time
   * @return whether {@link #dueAt} has come
   */
  public boolean isDue(Instant now) {
    return !now.isBefore(dueAt);
  }
}
