package io.raftlog.internal.replica.port;

/** Lets a thread that reads from the storage measure time, and wait. */
public interface ReadPauses {
  /** A clock that never advances, so no read is throttled. */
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
