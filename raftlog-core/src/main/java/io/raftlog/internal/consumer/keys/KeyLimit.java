package io.raftlog.internal.consumer.keys;

import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.shared.RateLimit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether another key of a slice may wait. A few keys always may, so that one group's
 * outage cannot stop the other groups. Guarded by the lock of the slice's {@link WaitingKeys}.
 */
final class KeyLimit {
  private final ConsumeCall call;
  private final SubscriptionId slice;
  private final RateLimit recounts = new RateLimit(Timings.TICK_NANOS);

  /** The committed keys of the log's other slices. */
  private int otherKeys;

  /** The keys that count towards the instance's heap share. */
  private int heldKeys;

  private boolean isClosed;

  KeyLimit(ConsumeCall call, SubscriptionId slice) {
    this.call = call;
    this.slice = slice;
  }

  /** Counts the slice's keys. Returns the limit that they have reached, for the status, or null. */
  @Nullable String update(int keys) {
    hold(isClosed ? 0 : keys);
    if (keys < KeyProgress.FEW_KEYS) {
      return null;
    }
    int max = call.log().maxWaitingKeys();
    if (max <= KeyProgress.FEW_KEYS) {
      return "it has a limit of 32 waiting keys until all members are known to have feature level 17";
    }
    if (recounts.isDue(call.nowNanos())) {
      PositionTable table = call.log().positions();
      Subscribed own = table.get(slice);
      otherKeys = Math.max(0, table.waitingKeyCount() - (own == null ? 0 : own.keyCount()));
    }
    if (keys + otherKeys >= max) {
      return "the log has reached its limit of " + max + " waiting keys";
    }
    return call.ports().keyBudget().isFull()
        ? "waiting keys fill their share of this instance's heap"
        : null;
  }

  /** Returns the slice's part of the heap share. */
  void close() {
    isClosed = true;
    hold(0);
  }

  private void hold(int keys) {
    if (keys != heldKeys) {
      call.ports().keyBudget().add(keys - heldKeys);
      heldKeys = keys;
    }
  }
}
