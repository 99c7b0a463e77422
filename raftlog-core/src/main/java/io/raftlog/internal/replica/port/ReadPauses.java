package io.raftlog.internal.replica.port;

/**
 * The clock and the sleep function with which reads of old entries from the storage are timed and
 * throttled.
 */
public interface ReadPauses {
  /** A clock that never advances, so no read is throttled and no entry is prefetched. */
  ReadPauses NONE =
      new ReadPauses() {
        @Override
        public long nowNanos() {
          return 0;
        }

        @Override
        public void pause(long nanos) {}
      };

  long nowNanos();

  /** Blocks for at most this time. */
  void pause(long nanos);
}
