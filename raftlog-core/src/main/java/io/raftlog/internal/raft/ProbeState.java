package io.raftlog.internal.raft;

import io.raftlog.internal.raft.state.Invariants;

/**
 * The state of {@link FollowerProgress.Mode#PROBE}: the last probe, and the backoff for resending
 * it. The backoff describes the link, so it outlasts a change of mode. Owned by the loop thread.
 */
final class ProbeState {
  /**
   * The maximum value of {@link #slowness}. At this value a probe times out after eight election
   * timeouts, and carries 1/64 of the normal bytes.
   */
  private static final int MAX_SLOWNESS = 3;

  private boolean isOutstanding;
  private long sentNanos;

  /** The id of the request that first carried the probe. */
  private long firstRequestId;

  /** Whether the probe was sent more than once. */
  private boolean isRetry;

  /**
   * How slow the link to the follower is, from 0 to {@link #MAX_SLOWNESS}. Each step doubles a
   * probe's timeout, and quarters its size.
   */
  private int slowness;

  /** The probe's first entry. */
  private long firstIndex;

  /** The probe's last entry; 0 if unknown, because its entries come from storage. */
  private long lastIndex;

  private int bytes;

  /** The entry that {@link FollowerProgress#resendPreviousEntry} has added; 0 if there is none. */
  private long resentIndex;

  /** The last entry that was read from storage for the probe; 0 before the read. */
  private long lastReadIndex;

  boolean isOutstanding() {
    return isOutstanding;
  }

  long lastIndex() {
    return lastIndex;
  }

  int bytes() {
    return bytes;
  }

  long resentIndex() {
    return resentIndex;
  }

  void includeResentEntry(long index) {
    resentIndex = index;
  }

  /** Records that a probe is sent. A retry backs off only if the follower has responded since. */
  void begin(long fromIndex, long requestId, long lastContactNanos, long nowNanos) {
    isRetry = isOutstanding;
    if (isRetry) {
      boolean isResponsive = lastContactNanos - sentNanos > 0;
      slowness = isResponsive ? Math.min(slowness + 1, MAX_SLOWNESS) : 0;
    } else {
      firstRequestId = requestId;
    }
    isOutstanding = true;
    sentNanos = nowNanos;
    firstIndex = fromIndex;
    lastIndex = 0;
    lastReadIndex = 0;
  }

  int maxBytes(int normalBytes) {
    return Math.max(1, normalBytes >> (2 * slowness));
  }

  void onEntriesFromMemory(long lastIndex, int bytes) {
    this.lastIndex = lastIndex;
    this.bytes = bytes;
  }

  void onEntriesFromStorage(long requestId, long lastReadIndex) {
    if (isOutstanding && requestId >= firstRequestId) {
      this.lastReadIndex = lastReadIndex;
    }
  }

  boolean isAwaited(long nowNanos, long timeoutNanos) {
    return isOutstanding && nowNanos - sentNanos < timeoutNanos << slowness;
  }

  /**
   * Whether a response acknowledges the probe: the follower has the probe's first entry, and the
   * response is not to an earlier pipelined request, which may still arrive.
   */
  boolean isAcknowledgedBy(long match, long requestId) {
    return match >= firstIndex && requestId >= firstRequestId;
  }

  /**
   * Whether the follower acknowledges the resent entry before it has stored the rest of the probe.
   * Acting on that response would send the entries that were read from storage twice.
   */
  boolean isPartialMatch(long match) {
    return isOutstanding
        && firstIndex == resentIndex
        && match == resentIndex
        && lastReadIndex > match;
  }

  void complete() {
    if (isOutstanding && !isRetry) {
      slowness = Math.max(0, slowness - 1);
    }
    isOutstanding = false;
  }

  void abandon() {
    isOutstanding = false;
    resentIndex = 0;
  }

  /** Whether the last probe carried entries from storage, and was acknowledged on a fast link. */
  boolean allowsStreaming(long matchIndex) {
    return !isOutstanding
        && slowness == 0
        && lastIndex == 0
        && firstIndex > 0
        && matchIndex >= firstIndex;
  }

  /**
   * Forgets the acknowledged probe. If a streamed request is lost, streaming must not resume until
   * a new probe has been acknowledged.
   */
  void onStreamingBegun() {
    firstIndex = 0;
  }

  void checkInvariants(long nextIndex) {
    Invariants.check(
        slowness >= 0 && slowness <= MAX_SLOWNESS, "the probe's backoff is out of range", slowness);
    Invariants.check(
        resentIndex <= nextIndex, "the resent entry is after nextIndex", resentIndex, nextIndex);
    if (isOutstanding) {
      Invariants.check(
          firstIndex > 0 && firstIndex <= nextIndex,
          "the probe does not begin between 1 and nextIndex",
          firstIndex,
          nextIndex);
      Invariants.check(
          lastIndex == 0 || lastIndex >= firstIndex,
          "the probe ends before its first entry",
          lastIndex,
          firstIndex);
    }
  }
}
