package io.raftlog.internal.raft;

import java.util.Arrays;

/**
 * Estimates the time from an append until the leader knows that one member has synced the entry. It
 * times one entry at a time, and uses the median of the last few samples, which ignores a single
 * pause but follows a lasting change quickly. Owned by the loop thread.
 */
final class SyncTime {
  private static final int SAMPLES = 5;

  private final long[] samples = new long[SAMPLES];
  private int nextSample;
  private long medianNanos;

  /** The index of the entry that is being timed, or 0. */
  private long timedIndex;

  private long startNanos;

  /** Starts to time an entry, unless an earlier entry is still being timed. */
  void start(long index, long nowNanos) {
    if (timedIndex == 0) {
      timedIndex = index;
      startNanos = nowNanos;
    }
  }

  /** Completes the sample if the member has synced the timed entry. */
  void observe(long syncedIndex, long nowNanos) {
    if (timedIndex == 0 || syncedIndex < timedIndex) {
      return;
    }
    timedIndex = 0;
    samples[nextSample] = nowNanos - startNanos;
    nextSample = (nextSample + 1) % SAMPLES;
    long[] sorted = samples.clone();
    Arrays.sort(sorted);
    medianNanos = sorted[SAMPLES / 2];
  }

  /**
   * Returns the median, or the age of the timed entry if that is greater. A hung disk never
   * completes a sample, so only the age reveals it.
   */
  long expectedNanos(long nowNanos) {
    return timedIndex == 0 ? medianNanos : Math.max(medianNanos, nowNanos - startNanos);
  }
}
