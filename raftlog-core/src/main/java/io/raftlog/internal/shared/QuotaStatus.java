package io.raftlog.internal.shared;

import java.util.Optional;

/**
 * How much of a client quota is used on one log.
 *
 * @param name {@code producers}, {@code subscriptions}, {@code request-ids} or {@code
 *     request-bytes}
 * @param principal empty for a quota that all clients share
 * @param used the amount in use, excluding closed producers that can be evicted
 * @param limit the amount at which clients' calls are rejected; for request ids it shrinks as other
 *     callers fill the shared table
 */
public record QuotaStatus(String name, Optional<String> principal, long used, long limit) {
  private static final double WARNING_RATIO = 0.8;

  /** Returns whether at least 80% of the limit is in use. The member then logs a warning. */
  public boolean isNearLimit() {
    return used > 0 && used >= WARNING_RATIO * limit;
  }
}
