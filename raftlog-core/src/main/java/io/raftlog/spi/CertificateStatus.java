package io.raftlog.spi;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * The expiry and renewal status of a certificate that a node presents or trusts.
 *
 * @param subject whose certificate it is, such as {@code CN=n1}
 * @param expiresAt the last moment at which it is valid
 * @param dueAt when the node starts warning that the certificate expires soon
 * @param refusal why the node rejected the replacement certificate; empty if none was rejected. Fix
 *     the cause before you restart the node, because a restarted node cannot fall back to the old
 *     certificate
 */
public record CertificateStatus(
    String subject, Instant expiresAt, Instant dueAt, Optional<String> refusal) {
  /**
   * The warning period before expiry. 30 days are enough to get a certificate from a CA with a
   * manual process.
   */
  private static final Duration NOTICE = Duration.ofDays(30);

  /** Checks that nothing is null. */
  public CertificateStatus {
    Objects.requireNonNull(subject, "subject must not be null");
    Objects.requireNonNull(expiresAt, "expiresAt must not be null");
    Objects.requireNonNull(dueAt, "dueAt must not be null");
    Objects.requireNonNull(refusal, "refusal must not be null");
  }

  /**
   * Creates a status without a rejected renewal.
   *
   * @param subject whose certificate it is
   * @param expiresAt the last moment at which it is valid
   * @param dueAt when the node starts warning that the certificate expires soon
   */
  public CertificateStatus(String subject, Instant expiresAt, Instant dueAt) {
    this(subject, expiresAt, dueAt, Optional.empty());
  }

  /**
   * Returns the status of a certificate. Warnings start 30 days before it expires, or in the last
   * quarter of its lifetime if that is shorter. A short-lived certificate that is renewed on time
   * therefore causes no warning.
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
   * Returns whether the certificate expires soon or has expired.
   *
   * @param now the current time
   * @return true from {@link #dueAt} on
   */
  public boolean isDue(Instant now) {
    return !now.isBefore(dueAt);
  }
}
