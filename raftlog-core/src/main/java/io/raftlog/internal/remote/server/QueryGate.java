package io.raftlog.internal.remote.server;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Bounds the results of clients' queries on their way from a machine's thread to the endpoint's. A
 * machine answers all waiting queries in one go, and their sizes are not known before. Any thread.
 */
final class QueryGate {
  /** Results of one connection, and of all, beyond which no further query runs. */
  private static final long MAX_OWN_BYTES = 1 << 20;

  private static final long MAX_ALL_BYTES = 16 << 20;
  private static final long RELEASED = -1;

  /** One query. */
  final class Pass implements Function<Supplier<byte[]>, byte[]> {
    private final AtomicLong held = new AtomicLong();

    /** Whether the query has not run, because too many results were on their way. */
    volatile boolean isTurnedAway;

    @Override
    public byte[] apply(Supplier<byte[]> query) {
      if (ownBytes.get() > MAX_OWN_BYTES || allBytes.get() > MAX_ALL_BYTES) {
        isTurnedAway = true;
        return new byte[0];
      }
      byte[] result = query.get();
      if (held.compareAndSet(0, result.length)) {
        count(result.length);
      }
      return result;
    }

    /** To be called when the query has ended, also if it was cancelled. */
    void release() {
      count(-Math.max(0, held.getAndSet(RELEASED)));
    }
  }

  private final AtomicLong allBytes;
  private final AtomicLong ownBytes = new AtomicLong();

  /** Makes the gate of one connection. The counter is that of all connections. */
  QueryGate(AtomicLong allBytes) {
    this.allBytes = allBytes;
  }

  Pass newPass() {
    return new Pass();
  }

  private void count(long bytes) {
    ownBytes.addAndGet(bytes);
    allBytes.addAndGet(bytes);
  }
}
