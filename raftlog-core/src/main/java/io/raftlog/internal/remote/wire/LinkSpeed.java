package io.raftlog.internal.remote.wire;

import java.util.concurrent.TimeUnit;

/**
 * Measures whether a link is so fast that CPU time matters more than bytes. Owned by a {@link
 * SendWindow}, whose probes and echoes it times.
 *
 * <p>Each echo adds the time that its data gained or lost against a reference rate to a balance.
 * The link is fast while the balance is positive. That takes more than a megabyte, so the short
 * bursts that a rate limiter permits do not count as speed.
 */
final class LinkSpeed {
  /** The time to send one byte at about 140 MB/s, which a link of 1 Gbit/s cannot reach. */
  private static final long NANOS_PER_BYTE = 7;

  private static final long MAX_BALANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Limits the effect of one late echo, which may only mean that the receiver was busy. */
  private static final long MAX_LOSS_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  private long balanceNanos = -MAX_BALANCE_NANOS;
  private long burstBytes;
  private long burstNanos;
  private long echoedNanos;

  LinkSpeed(long nowNanos) {
    this.echoedNanos = nowNanos;
  }

  boolean isFast() {
    return balanceNanos > 0;
  }

  void sent(int bytes, long nowNanos) {
    burstBytes = takeBurst(nowNanos) + bytes;
    burstNanos = nowNanos;
  }

  /** Returns the bytes that a new probe times: those that were sent at the same time as it. */
  long takeBurst(long nowNanos) {
    long bytes = nowNanos == burstNanos ? burstBytes : 0;
    burstBytes = 0;
    return bytes;
  }

  void echoed(long bytes, long probedNanos, long nowNanos) {
    long nanos = Math.min(nowNanos - probedNanos, nowNanos - echoedNanos);
    long balance = balanceNanos + Math.max(-MAX_LOSS_NANOS, bytes * NANOS_PER_BYTE - nanos);
    balanceNanos = Math.max(-MAX_BALANCE_NANOS, Math.min(MAX_BALANCE_NANOS, balance));
    echoedNanos = nowNanos;
  }
}
