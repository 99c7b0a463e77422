package io.raftlog.internal.consumer.failures;

/**
 * The maximum number of a slice's handler calls whose writes may be in flight. Used by the same
 * threads as {@link BatchLimit}.
 *
 * <p>A chained write cannot wait for capacity. Its rejection redelivers all later calls, which then
 * repeat their first writes. The window is therefore unlimited only until the first rejection, and
 * then grows slowly, so that further rejections are rare and repeat few calls.
 */
public final class CallWindow {
  /** A full window that succeeds grows by one call, and by one more for each this many calls. */
  private static final int GROWTH_DIVISOR = 16;

  private int calls = Integer.MAX_VALUE;

  public int calls() {
    return calls;
  }

  /** Records that all calls of a delivery have settled. */
  public void succeeded(int settledCalls) {
    if (settledCalls >= calls) {
      calls += 1 + calls / GROWTH_DIVISOR;
    }
  }

  /** Records that a write was rejected for lack of capacity, after the given calls had settled. */
  public void overflowed(int settledCalls) {
    calls = Math.max(1, Math.min(calls, settledCalls) / 2);
  }
}
