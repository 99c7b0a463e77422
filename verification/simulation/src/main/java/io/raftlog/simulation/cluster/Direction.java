package io.raftlog.simulation.cluster;

import io.raftlog.spi.Frame;
import java.util.EnumMap;
import java.util.Map;

/**
 * One direction of a link between two nodes. Bulk frames are sent one after the other at the link's
 * rate, and dropped when the queue is full. Control frames do not wait for bulk frames.
 */
final class Direction {
  private static final long SECOND = 1_000_000_000L;

  private final long distance;
  private final double lossiness;
  private final Settings.RateSettings rate;
  private final Map<Frame.Priority, Long> lastArrivals = new EnumMap<>(Frame.Priority.class);

  /** When the last queued bulk frame will have been sent. */
  private long freeAtNanos;

  Direction(long distance, double lossiness, Settings.RateSettings rate) {
    this.distance = distance;
    this.lossiness = lossiness;
    this.rate = rate;
  }

  /** Factor for the network's minimum delay in this direction; 1 unless the network is lopsided. */
  long distance() {
    return distance;
  }

  /** Factor for the network's loss in this direction; 1 unless the network is lopsided. */
  double lossiness() {
    return lossiness;
  }

  /**
   * Whether a frame fits into the queue. An empty queue accepts a frame of any length, because a
   * frame that exceeds the queue's capacity could otherwise never be sent.
   */
  boolean hasRoom(Frame frame, long nowNanos) {
    return frame.priority() == Frame.Priority.CONTROL
        || freeAtNanos <= nowNanos
        || freeAtNanos - nowNanos + nanosFor(bytes(frame)) <= nanosFor(rate.maxQueuedBytes());
  }

  /** Queues a frame, and returns when it will have been sent. */
  long departure(Frame frame, long nowNanos) {
    if (frame.priority() == Frame.Priority.CONTROL) {
      return nowNanos + nanosFor(bytes(frame));
    }
    freeAtNanos = Math.max(freeAtNanos, nowNanos) + nanosFor(bytes(frame));
    return freeAtNanos;
  }

  /** Drops the queue, because the connection broke. */
  void clear() {
    freeAtNanos = 0;
  }

  /** The latest arrival of the frames of this priority that were sent so far. */
  long lastArrival(Frame.Priority priority) {
    return lastArrivals.getOrDefault(priority, 0L);
  }

  void arrives(Frame.Priority priority, long atNanos) {
    lastArrivals.merge(priority, atNanos, Math::max);
  }

  private long nanosFor(long bytes) {
    return (long) ((double) bytes / rate.bytesPerSecond() * SECOND);
  }

  private static long bytes(Frame frame) {
    return (long) frame.header().remaining() + frame.bodyBytes();
  }
}
