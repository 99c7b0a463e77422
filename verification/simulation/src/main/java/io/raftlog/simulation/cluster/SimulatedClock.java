package io.raftlog.simulation.cluster;

/**
 * The two clocks of a node. The monotonic clock starts at any value, sometimes shortly before it
 * overflows, and runs slightly fast or slow. The wall clock may jump at any time, forward and back.
 */
public final class SimulatedClock {
  private static final long EPOCH_MILLIS = 1_800_000_000_000L;

  private final EventQueue queue;
  private final long originNanos;
  private final long partsPerMillion;
  private long wallOffsetMillis;

  public SimulatedClock(EventQueue queue, long originNanos, long partsPerMillion) {
    this.queue = queue;
    this.originNanos = originNanos;
    this.partsPerMillion = partsPerMillion;
  }

  public long steadyNanos() {
    long now = queue.nowNanos();
    return originNanos + now + now / 1_000_000 * partsPerMillion;
  }

  /** The virtual time at which the monotonic clock will have reached a reading. */
  long virtualAt(long steadyNanos) {
    long remaining = steadyNanos - steadyNanos();
    if (remaining <= 0) {
      return queue.nowNanos();
    }
    // The monotonic clock applies its drift in whole milliseconds, so add one millisecond to cover
    // the rounding.
    return queue.nowNanos()
        + (long) (remaining / (1 + partsPerMillion / 1e6))
        + (partsPerMillion == 0 ? 0 : 1_000_000);
  }

  public long wallMillis() {
    return EPOCH_MILLIS + wallOffsetMillis + queue.nowNanos() / 1_000_000;
  }

  void jumpWallClock(long millis) {
    wallOffsetMillis += millis;
  }
}
