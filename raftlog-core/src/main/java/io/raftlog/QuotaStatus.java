package io.raftlog;

import java.util.Objects;
import java.util.Optional;

/**
 * How much of a client quota is used on one log; see {@link RaftLogNode#clientQuotas}. Immutable.
 */
public final class QuotaStatus {
  private static final double WARNING_RATIO = 0.8;

  private final String name;
  private final Optional<String> principal;
  private final long used;
  private final long limit;

  /**
   * Creates a status. Applications need this constructor only in tests.
   *
   * @param name what the quota limits
   * @param principal the principal to which the quota applies
   * @param used the amount in use
   * @param limit the amount at which clients' calls are rejected
   */
  public QuotaStatus(String name, Optional<String> principal, long used, long limit) {
    this.name = Objects.requireNonNull(name, "name must not be null");
    this.principal = Objects.requireNonNull(principal, "principal must not be null");
    this.used = used;
    this.limit = limit;
  }

  /**
   * Returns what the quota limits.
   *
   * @return {@code producers}, {@code subscriptions}, {@code request-ids} or {@code request-bytes};
   *     later versions may add names
   */
  public String name() {
    return name;
  }

  /**
   * Returns the principal to which the quota applies.
   *
   * @return the principal's name; empty for a quota that all clients share
   */
  public Optional<String> principal() {
    return principal;
  }

  /**
   * Returns the amount in use.
   *
   * @return the amount, excluding closed producers that can be evicted
   */
  public long used() {
    return used;
  }

  /**
   * Returns the amount at which clients' calls are rejected.
   *
   * @return the limit; for request ids it shrinks as other callers fill the shared table of request
   *     ids
   */
  public long limit() {
    return limit;
  }

  /**
   * Returns whether the quota is nearly or completely used up. The member then logs a warning.
   *
   * @return whether at least 80% of the limit is in use
   */
  public boolean isNearLimit() {
    return used > 0 && used >= WARNING_RATIO * limit;
  }

  @Override
  public String toString() {
    return "QuotaStatus[name=%s, principal=%s, used=%s, limit=%s]"
        .formatted(name, principal, used, limit);
  }
}
