package io.raftlog.internal.core;

import java.util.OptionalLong;

/**
 * Tracks the latest time at which a follower is known to have still been in its leader's term. That
 * time is when the leader sent a request that the follower has since answered. The arrival of the
 * response cannot be used, because the response may have been delayed. Owned by the loop thread.
 */
final class Confirmation {
  private static final long NO_REQUEST = Long.MAX_VALUE;

  /**
   * The request whose send time is in {@link #timedNanos}. Only one request is timed at a time; a
   * response to it or to any later request confirms that time.
   */
  private long timedRequestId = NO_REQUEST;

  private long timedNanos;
  private OptionalLong nanos = OptionalLong.empty();

  void sent(long requestId, long nowNanos) {
    if (timedRequestId == NO_REQUEST) {
      timedRequestId = requestId;
      timedNanos = nowNanos;
    }
  }

  void answered(long requestId) {
    if (requestId >= timedRequestId) {
      timedRequestId = NO_REQUEST;
      confirm(timedNanos);
    }
  }

  void confirm(long sentNanos) {
    if (nanos.isEmpty() || sentNanos - nanos.getAsLong() > 0) {
      nanos = OptionalLong.of(sentNanos);
    }
  }

  OptionalLong nanos() {
    return nanos;
  }
}
