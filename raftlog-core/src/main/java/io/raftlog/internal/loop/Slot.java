package io.raftlog.internal.loop;

import io.raftlog.internal.replica.Replica;
import org.jspecify.annotations.Nullable;

/**
 * The place of one replica in its node's loop. It exists before the replica, which needs it to wake
 * the loop.
 */
public final class Slot {
  private final NodeLoop loop;
  volatile @Nullable Replica replica;

  Slot(NodeLoop loop) {
    this.loop = loop;
  }

  /** Makes the loop run the replica soon; any thread. */
  public void wakeUp() {
    loop.wakeUp(this);
  }
}
