package io.raftlog.internal.cluster;

import io.raftlog.internal.replica.Replica;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives a log of a ready node time to elect a leader and catch up. Creating a log or transferring a
 * leadership interrupts that log on all members together, so without this period a load balancer
 * could find no ready member. Any thread may call this class.
 */
public final class GracePeriod {
  /** Covers no log, because it is never enabled. */
  public static final GracePeriod NONE = new GracePeriod(() -> 0);

  private final LongSupplier clock;
  private volatile @Nullable Long enabledNanos;

  public GracePeriod(LongSupplier clock) {
    this.clock = clock;
  }

  /** Covers the interruptions that begin from now on. Call this when the node is first ready. */
  public void enable() {
    enabledNanos = clock.getAsLong();
  }

  public boolean hasBeenReady() {
    return enabledNanos != null;
  }

  /** Whether the replica's latest interruption is still within the period. */
  public boolean covers(Replica replica) {
    Long enabled = enabledNanos;
    return enabled != null && replica.interruptions().isWithinPeriod(enabled, clock.getAsLong());
  }
}
