package io.raftlog.internal.raft;

import java.util.OptionalLong;

/**
 * Tracks the latest time at which a follower is known to have still been in its leader's term.
 *
 * <p>A response proves that the follower had not moved to a newer term when the leader sent the
 * request, so this class records the request's send time. The response's arrival time would be
 * unsafe, because the follower may have voted for another leader while the response was in transit.
 * Owned by the loop thread.
 */
final class Confirmation {
  private static final long NO_REQUEST = Long.MAX_VALUE;

  /**
   * The request whose send time is in {@link #sampleSentNanos}. Only one request is timed at a
   * time; a response to it or to any later request confirms that time.
   */
  private long sampleRequestId = NO_REQUEST;

  private long sampleSentNanos;
  private OptionalLong confirmedNanos = OptionalLong.empty();

  void onRequestSent(long requestId, long nowNanos) {
    if (sampleRequestId == NO_REQUEST) {
      sampleRequestId = requestId;
      sampleSentNanos = nowNanos;
    }
  }

  void onResponse(long requestId) {
    if (requestId >= sampleRequestId) {
      sampleRequestId = NO_REQUEST;
      confirm(sampleSentNanos);
    }
  }

  void confirm(long sentNanos) {
    if (confirmedNanos.isEmpty() || sentNanos - confirmedNanos.getAsLong() > 0) {
      confirmedNanos = OptionalLong.of(sentNanos);
    }
  }

  OptionalLong confirmedNanos() {
    return confirmedNanos;
  }
}
