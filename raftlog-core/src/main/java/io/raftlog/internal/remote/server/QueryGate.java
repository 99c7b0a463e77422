package io.raftlog.internal.remote.server;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Bounds the query results in transit from a state machine's thread to the endpoint's thread. A
 * state machine runs all waiting queries in one batch, and the result sizes are not known in
 * advance. Thread-safe.
 */
final class QueryGate {
  /**
   * The limit on one connection's query results in transit, in bytes. Beyond it, the connection's
   * queries are throttled. {@link #MAX_ALL_BYTES} is the limit for all connections together.
   */
  private static final long MAX_OWN_BYTES = 1 << 20;

  private static final long MAX_ALL_BYTES = 16 << 20;
  private static final long RELEASED = -1;

  /**
   * Runs one query unless too many results are in transit, and counts its result until {@link
   * #release}.
   */
  final class Permit implements Function<Supplier<byte[]>, byte[]> {
    private final AtomicLong held = new AtomicLong();

    /** Whether the query was skipped, because too many results were in transit. */
    volatile boolean isRejected;

    @Override
    public byte[] apply(Supplier<byte[]> query) {
      if (ownBytes.get() > MAX_OWN_BYTES || allBytes.get() > MAX_ALL_BYTES) {
        isRejected = true;
        return new byte[0];
      }
      byte[] result = query.get();
      if (held.compareAndSet(0, result.length)) {
        count(result.length);
      }
      return result;
    }

    /**
     * Stops counting the query's result. Must be called when the query has ended, even if it was
     * cancelled.
     */
    void release() {
      count(-Math.max(0, held.getAndSet(RELEASED)));
    }
  }

  private final AtomicLong allBytes;
  private final AtomicLong ownBytes = new AtomicLong();

  /** Creates the gate for one connection. All connections share {@code allBytes}. */
  QueryGate(AtomicLong allBytes) {
    this.allBytes = allBytes;
  }

  Permit newPermit() {
    return new Permit();
  }

  private void count(long bytes) {
    ownBytes.addAndGet(bytes);
    allBytes.addAndGet(bytes);
  }
}
