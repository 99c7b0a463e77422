package io.raftlog.internal.core;

import java.util.OptionalLong;

/**
 * The latest time at which a follower is known to have been in its leader's term. It is the time at
 * which the leader sent a confirmed message, because a response may have been delayed. Owned by the
 * loop thread.
 */
final class Confirmation {
  private static final long NO_REQUEST = Long.MAX_VALUE;

  /** Only one request is timed at a time. A response to a later request also confirms it. */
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
