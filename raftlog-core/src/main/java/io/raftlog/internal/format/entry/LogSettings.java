package io.raftlog.internal.format.entry;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * The limits of the producer table. All replicas of a log must use the same limits, so that they
 * evict the same producers. The limits are stored in membership entries, and can only be raised.
 *
 * @param maxProducers how many producers are remembered
 * @param producerExpiryNanos the idle time after which a producer expires, counting only time
 *     during which the log has a leader
 */
public record LogSettings(int maxProducers, long producerExpiryNanos) {
  /** Length of the encoded form, in bytes. */
  public static final int BYTES = 12;

  /** The lowest valid limits, which raise no others. */
  public static final LogSettings LOWEST = new LogSettings(1, 1);

  /** The expiry that stands for never, and the default. */
  private static final long NEVER_NANOS = TimeUnit.DAYS.toNanos(36_500);

  /**
   * The idle time after which a quota may evict an id that never expires. It is also the expiry
   * that earlier builds stored by default.
   */
  public static final long LONG_IDLE_NANOS = TimeUnit.DAYS.toNanos(7);

  /** Checks the values, which may come from another node. */
  public LogSettings {
    if (maxProducers < 1 || producerExpiryNanos < 1) {
      throw new MalformedEntryException(
          "membership with maxProducers="
              + maxProducers
              + " producerExpiryNanos="
              + producerExpiryNanos);
    }
  }

  /**
   * Returns the idle time after which a quota may evict any id. An explicit expiry promises its
   * time, so the id stays until it expires.
   */
  public long longIdleNanos() {
    boolean expires = producerExpiryNanos < NEVER_NANOS;
    return expires ? producerExpiryNanos : LONG_IDLE_NANOS;
  }

  /** Returns the higher value of each limit. */
  public LogSettings raisedTo(LogSettings other) {
    return new LogSettings(
        Math.max(maxProducers, other.maxProducers),
        Math.max(producerExpiryNanos, other.producerExpiryNanos));
  }

  /**
   * Writes the encoded form at the buffer's position.
   *
   * @param to the buffer to write to
   */
  public void encode(ByteBuffer to) {
    to.putInt(maxProducers).putLong(producerExpiryNanos);
  }

  /**
   * Reads the encoded form from the buffer's position.
   *
   * @param from the buffer to read from
   * @throws MalformedEntryException when a value is out of range
   */
  public static LogSettings decode(ByteBuffer from) {
    return new LogSettings(from.getInt(), from.getLong());
  }
}
