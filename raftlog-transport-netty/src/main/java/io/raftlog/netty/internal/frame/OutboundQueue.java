package io.raftlog.netty.internal.frame;

import io.raftlog.spi.Frame.Priority;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Holds the frames that wait for one connection, in a separate queue (a lane) for each priority,
 * bounded in bytes. Any thread may offer frames; only the connection's event loop polls.
 */
public final class OutboundQueue {
  /**
   * One sixteenth of the queue's limit is reserved for control frames. Otherwise a follower that
   * cannot keep up with the entries would get no heartbeats, and would start an election.
   */
  static final int CONTROL_SHARE = 16;

  private final ConcurrentLinkedQueue<FrameCursor> control = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<FrameCursor> bulk = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();
  private final long maxBytes;

  public OutboundQueue(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** How much of a queue's limit bulk frames may use, in bytes. */
  static long bulkShareOf(long maxBytes) {
    return maxBytes - maxBytes / CONTROL_SHARE;
  }

  /** Adds a frame, or returns false when that would exceed the limit. */
  public boolean offer(FrameCursor frame) {
    return switch (frame.priority()) {
      case CONTROL -> reserve(frame.costBytes(), maxBytes) && control.add(frame);
      case BULK -> reserve(frame.costBytes(), bulkShareOf(maxBytes)) && bulk.add(frame);
    };
  }

  private boolean reserve(int cost, long limit) {
    if (bytes.addAndGet(cost) <= limit) {
      return true;
    }
    bytes.addAndGet(-cost);
    return false;
  }

  /**
   * Takes the lane's first frame, or null. The frame counts for the limit until {@link #release}.
   */
  @Nullable FrameCursor poll(Priority lane) {
    return switch (lane) {
      case CONTROL -> control.poll();
      case BULK -> bulk.poll();
    };
  }

  /**
   * Stops counting a frame against the limit. Called when all its bytes have been copied into
   * packets.
   */
  void release(FrameCursor frame) {
    bytes.addAndGet(-frame.costBytes());
  }

  boolean isEmpty() {
    return control.isEmpty() && bulk.isEmpty();
  }

  /** The bytes of all waiting frames, including those that are partly packed. */
  public long bytes() {
    return bytes.get();
  }
}
