package io.raftlog.internal.raft;

/**
 * The state of {@link FollowerProgress.Mode#STREAM}: the storage read for the next request. Owned
 * by the loop thread.
 */
final class StreamState {
  /** The id of the request whose entries are being read; 0 if there is none. */
  private long readRequestId;

  private long readBeganNanos;

  /** The leader's last index when it last began a read, even if that read was for a probe. */
  private long lastIndexAtRead;

  boolean isReading() {
    return readRequestId > 0;
  }

  long readRequestId() {
    return readRequestId;
  }

  boolean hasReadTimedOut(long nowNanos, long timeoutNanos) {
    return isReading() && nowNanos - readBeganNanos >= timeoutNanos;
  }

  void beginRead(long requestId, long nowNanos) {
    readRequestId = requestId;
    readBeganNanos = nowNanos;
  }

  void endRead() {
    readRequestId = 0;
  }

  long lastIndexAtRead() {
    return lastIndexAtRead;
  }

  void measureGrowthFrom(long lastIndex) {
    lastIndexAtRead = lastIndex;
  }
}
