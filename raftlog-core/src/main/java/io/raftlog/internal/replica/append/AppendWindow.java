package io.raftlog.internal.replica.append;

import io.raftlog.internal.raft.state.CoreConfig;

/**
 * Limits the bytes that one node has in flight to what the cluster has recently completed for it.
 * Owned by the loop thread.
 *
 * <p>On slow members, a burst thus waits on its own node instead of ahead of the other nodes'
 * appends, and little is resent after an election. On fast members, the window doubles with each
 * round trip, until a fixed limit applies.
 *
 * <p>After a rest, a large burst therefore needs a few more round trips.
 */
final class AppendWindow {
  /** The bytes that may always be in flight: two full append requests, so that they overlap. */
  private final long minBytes;

  private final long halfLifeNanos;

  /** The completed bytes, halved after each {@link #halfLifeNanos}. */
  private long recentBytes;

  private long halvedNanos;

  AppendWindow(CoreConfig config, long nowNanos) {
    minBytes = 2L * config.maxAppendBytes();
    halfLifeNanos = config.electionTimeoutNanos();
    halvedNanos = nowNanos;
  }

  /** Whether another batch may be sent. With nothing in flight, a batch of any size may. */
  boolean isOpen(long inFlightBytes) {
    return inFlightBytes <= minBytes + recentBytes;
  }

  void onCompleted(long bytes) {
    recentBytes += bytes;
  }

  void tick(long nowNanos) {
    long elapsedNanos = nowNanos - halvedNanos;
    if (elapsedNanos >= halfLifeNanos) {
      recentBytes >>= Math.min(elapsedNanos / halfLifeNanos, Long.SIZE - 1);
      halvedNanos = nowNanos;
    }
  }
}
