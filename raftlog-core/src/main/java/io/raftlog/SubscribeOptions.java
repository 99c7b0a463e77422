package io.raftlog;

import java.util.Objects;

/**
 * Options of a subscription. Immutable; begin with {@link #DEFAULT}.
 *
 * @param onTrimmed what to do when the next record was trimmed
 * @param gapListener receives the ranges that were skipped because they were trimmed
 * @param bufferRecords how many records are fetched per read and buffered for the subscriber, at
 *     least 1. Never more than the subscriber has requested, nor more than one read returns (4 MiB,
 *     or one larger record). On a client, the default value is only the initial size: reads grow up
 *     to those limits while the subscriber keeps up, so that round trips do not limit its rate
 */
public record SubscribeOptions(OnTrimmed onTrimmed, GapListener gapListener, int bufferRecords) {
  /** The default maximum number of records buffered for a subscriber: 256. */
  public static final int DEFAULT_BUFFER_RECORDS = 256;

  /** Ends the subscription when its next record was trimmed, and uses the default buffer size. */
  public static final SubscribeOptions DEFAULT =
      new SubscribeOptions(OnTrimmed.FAIL, (from, to) -> {}, DEFAULT_BUFFER_RECORDS);

  /** Checks the values. */
  public SubscribeOptions {
    Objects.requireNonNull(onTrimmed, "onTrimmed must not be null");
    Objects.requireNonNull(gapListener, "gapListener must not be null");
    if (bufferRecords < 1) {
      throw new IllegalArgumentException(
          "bufferRecords must be at least 1, but was " + bufferRecords);
    }
  }

  /**
   * Returns a copy with the given policy for trimmed records. Each skipped range is logged as a
   * warning, and reported to the gap listener.
   *
   * @param newOnTrimmed what to do when the next record was trimmed
   * @return the changed options
   */
  public SubscribeOptions withOnTrimmed(OnTrimmed newOnTrimmed) {
    return new SubscribeOptions(newOnTrimmed, gapListener, bufferRecords);
  }

  /**
   * Returns a copy with the given gap listener.
   *
   * @param newGapListener receives the ranges that were skipped
   * @return the changed options
   */
  public SubscribeOptions withGapListener(GapListener newGapListener) {
    return new SubscribeOptions(onTrimmed, newGapListener, bufferRecords);
  }

  /**
   * Returns a copy with the given maximum number of records buffered for the subscriber.
   *
   * @param newBufferRecords the maximum number of records, at least 1
   * @return the changed options
   */
  public SubscribeOptions withBufferRecords(int newBufferRecords) {
    return new SubscribeOptions(onTrimmed, gapListener, newBufferRecords);
  }
}
