package io.raftlog.internal.remote.wire;

import io.raftlog.internal.format.entry.MalformedEntryException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bulk data that is in transit on a connection, so that a control frame waits about
 * {@link #QUEUE_NANOS} behind it on a link of any speed. Owned by a {@link BulkSender}.
 *
 * <p>The sender puts probes between the data, and the receiver echoes each one. An echo
 * acknowledges the bytes before its probe, and its round trip shows how long they were queued.
 */
final class SendWindow {
  private static final long INITIAL_BYTES = 64 << 10;
  private static final long MAX_BYTES = 8 << 20;

  /** The window that keeps a local network busy. */
  private static final long LOCAL_BYTES = 384 << 10;

  /**
   * The time to send one byte at 25 MB/s. On a high-latency link, the window may grow to the
   * bandwidth-delay product: this rate times the round-trip time without queuing.
   */
  private static final long NANOS_PER_BYTE = 40;

  /**
   * Added to each estimate of the window. It is the minimum window, and lets connections that share
   * a link converge to equal shares.
   */
  private static final long EXTRA_BYTES = 2 << 10;

  private static final int PROBES_PER_WINDOW = 4;
  private static final int MAX_GROWTH = 4;
  private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long MAX_BASE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How often the sender lets the window drain to measure the base round trip, which is the round
   * trip without queuing. It is measured repeatedly because a new route may change it.
   */
  private static final long REBASE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The minimum interval between measurements of the base round trip, in round trips. Each
   * measurement idles the link for about two round trips, so a high-latency link measures less
   * often.
   */
  private static final int REBASE_ROUND_TRIPS = 40;

  private record Probe(
      long sentBytes, long inTransitBytes, long burstBytes, long sentNanos, boolean measuresBase) {}

  final LinkSpeed speed;

  private final Runnable sendProbe;
  private final ArrayDeque<Probe> probes = new ArrayDeque<>();
  private long bytes = INITIAL_BYTES;
  private long sentBytes;
  private long probedBytes;
  private long acknowledgedBytes;

  /**
   * The value of {@code sentBytes} when the window was last full. The window grows only on echoes
   * for data up to this point, because a window that was not full says nothing about the link's
   * capacity.
   */
  private long fullAtBytes;

  private long baseNanos = MAX_BASE_NANOS;
  private long rebaseNanos;

  SendWindow(Runnable sendProbe, long nowNanos) {
    this.sendProbe = sendProbe;
    this.speed = new LinkSpeed(nowNanos);
    this.rebaseNanos = nowNanos;
  }

  long bytes() {
    return bytes;
  }

  /** The maximum size of one frame, and about the maximum distance between two probes. */
  int stepBytes() {
    return (int) (bytes / PROBES_PER_WINDOW);
  }

  /**
   * Returns whether a frame may be sent now. If the result is false, a probe is always in flight,
   * and the caller should try again when its echo arrives.
   */
  boolean tryOpen(long nowNanos) {
    boolean isRebaseDue = nowNanos - rebaseNanos >= 0;
    if (probes.isEmpty()) {
      if (isRebaseDue) {
        rebaseNanos = nowNanos + REBASE_NANOS;
        probe(nowNanos, true);
      }
      return true;
    }
    if (sentBytes - acknowledgedBytes >= bytes) {
      fullAtBytes = sentBytes;
      return false;
    }
    return !isRebaseDue;
  }

  void sent(int frameBytes, long nowNanos) {
    sentBytes += frameBytes;
    speed.sent(frameBytes, nowNanos);
    if (sentBytes - probedBytes + frameBytes > stepBytes()) {
      probe(nowNanos, false);
    }
  }

  private void probe(long nowNanos, boolean measuresBase) {
    probedBytes = sentBytes;
    probes.add(
        new Probe(
            sentBytes,
            sentBytes - acknowledgedBytes,
            speed.takeBurst(nowNanos),
            nowNanos,
            measuresBase));
    sendProbe.run();
  }

  void echoed(long nowNanos) {
    Probe probe = probes.poll();
    if (probe == null) {
      throw new MalformedEntryException("received an echo, but no probe was sent");
    }
    acknowledgedBytes = probe.sentBytes;
    long roundTripNanos = Math.max(1, nowNanos - probe.sentNanos);
    baseNanos = Math.min(probe.measuresBase ? MAX_BASE_NANOS : baseNanos, roundTripNanos);
    speed.echoed(probe.burstBytes, probe.sentNanos, nowNanos);
    if (probe.measuresBase) {
      rebaseNanos = nowNanos + Math.max(REBASE_NANOS, REBASE_ROUND_TRIPS * baseNanos);
      return;
    }
    // Aim for a queuing delay of QUEUE_NANOS, or half the base round trip if that is longer. Window
    // space is freed only when an echo arrives, so a high-latency link needs a longer queue to stay
    // busy.
    long targetNanos = baseNanos + Math.max(QUEUE_NANOS, baseNanos / 2);
    double factor = Math.min(MAX_GROWTH, (double) targetNanos / roundTripNanos);
    long fitting = Math.min(usefulBytes(), (long) (probe.inTransitBytes * factor) + EXTRA_BYTES);
    if (factor < 1) {
      bytes = Math.min(bytes + EXTRA_BYTES, fitting);
    } else if (probe.sentBytes <= fullAtBytes) {
      bytes = Math.max(bytes, fitting);
    }
  }

  /**
   * The largest useful window. A larger one would gain no speed, and would delay control frames if
   * the link suddenly slowed down.
   */
  private long usefulBytes() {
    return Math.min(MAX_BYTES, Math.max(LOCAL_BYTES, baseNanos / NANOS_PER_BYTE));
  }
}
