package io.raftlog;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Options of a subscription. Immutable; begin with {@link #DEFAULT}.
 *
 * @param onTrimmed what to do when the next record was trimmed
 * @param gapListener receives the ranges that were skipped because they were trimmed
 * @param bufferRecords how many records are fetched per read and buffered for the subscriber, at
 *     least 1. Never more than the subscriber has requested, nor more than one read returns (4 MiB,
 *     or one larger record). On a client, the default value is only the initial size: reads grow up
 *     to those limits while the subscriber keeps up, so that round trips do not limit its rate
 * @param key the key whose records to deliver; null for all records
 */
public record SubscribeOptions(
    OnTrimmed onTrimmed, GapListener gapListener, int bufferRecords, @Nullable ByteBuffer key) {
  /** The default maximum number of records buffered for a subscriber: 256. */
  public static final int DEFAULT_BUFFER_RECORDS = 256;

  /** Ends the subscription when its next record was trimmed, and uses the default buffer size. */
  public static final SubscribeOptions DEFAULT =
      new SubscribeOptions(OnTrimmed.FAIL, (from, to) -> {}, DEFAULT_BUFFER_RECORDS, null);

  /** Checks the values. */
  public SubscribeOptions {
    Objects.requireNonNull(onTrimmed, "onTrimmed must not be null");
    Objects.requireNonNull(gapListener, "gapListener must not be null");
    if (bufferRecords < 1) {
      throw new IllegalArgumentException(
          "bufferRecords must be at least 1, but was " + bufferRecords);
    }
    key = key == null ? null : key.asReadOnlyBuffer();
  }

  /**
   * Returns the key whose records to deliver.
   *
   * @return a new read-only view of the key; null for all records
   */
  @Override
  public @Nullable ByteBuffer key() {
    return key == null ? null : key.duplicate();
  }

  /**
   * Returns a copy with the given policy for trimmed records. Each skipped range is logged as a
   * warning, and reported to the gap listener.
   *
   * @param newOnTrimmed what to do when the next record was trimmed
   * @return the changed options
   */
  public SubscribeOptions withOnTrimmed(OnTrimmed newOnTrimmed) {
    return new SubscribeOptions(newOnTrimmed, gapListener, bufferRecords, key);
  }

  /**
   * Returns a copy with the given gap listener.
   *
   * @param newGapListener receives the ranges that were skipped
   * @return the changed options
   */
  public SubscribeOptions withGapListener(GapListener newGapListener) {
    return new SubscribeOptions(onTrimmed, newGapListener, bufferRecords, key);
  }

  /**
   * Returns a copy with the given maximum number of records buffered for the subscriber.
   *
   * @param newBufferRecords the maximum number of records, at least 1
   * @return the changed options
   */
  public SubscribeOptions withBufferRecords(int newBufferRecords) {
    return new SubscribeOptions(onTrimmed, gapListener, newBufferRecords, key);
  }

  /**
   * Returns a copy that delivers only the records with one key. It needs no key index, and a client
   * downloads only the key's records. The committed offset of a durable subscription advances past
   * the other records by itself, so they do not count as lag.
   *
   * @param newKey the key's bytes, which are copied
   * @return the changed options
   */
  public SubscribeOptions withKey(byte[] newKey) {
    return new SubscribeOptions(
        onTrimmed, gapListener, bufferRecords, ReadOptions.DEFAULT.withKey(newKey).key());
  }

  /**
   * Like {@link #withKey(byte[])}, for a key that was appended as text.
   *
   * @param newKey the key
   * @return the changed options
   * @throws IllegalArgumentException when the text contains an unpaired surrogate
   */
  public SubscribeOptions withKey(String newKey) {
    return new SubscribeOptions(
        onTrimmed, gapListener, bufferRecords, ReadOptions.DEFAULT.withKey(newKey).key());
  }
}
