package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.ControlRun;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state of a durable subscription, or of one slice of a consumer group.
 *
 * @param generation the index of the entry that holds its owner's claim; after a seek, a number
 *     that no claim has
 * @param nonce the random number that identifies that claim
 * @param position the offset of the first record that is not processed
 * @param confirmed the offset that the group's external store has confirmed, at most the committed
 *     offset; {@link ControlRun#UNTRACKED} if the log does not track that offset
 * @param storeId the id of the group's external store, which is the same in all of its slices
 */
public record Subscribed(
    long generation, long nonce, long position, long confirmed, @Nullable UUID storeId) {
  /** A subscription without an external store. */
  public Subscribed(long generation, long nonce, long position) {
    this(generation, nonce, position, ControlRun.UNTRACKED, null);
  }

  /** Whether the log stores anything about an external store here. */
  public boolean isTracked() {
    return confirmed != ControlRun.UNTRACKED || storeId != null;
  }

  /** Returns the state after a commit. */
  public Subscribed after(ControlRun.Position commit) {
    return new Subscribed(
        generation, nonce, commit.position(), Math.max(confirmed, commit.confirmed()), storeId);
  }

  Subscribed withOwner(long newGeneration, long newNonce) {
    return new Subscribed(newGeneration, newNonce, position, confirmed, storeId);
  }

  /** Also lowers the confirmed offset to the new position. */
  Subscribed withPosition(long newPosition) {
    return new Subscribed(
        generation, nonce, newPosition, Math.min(confirmed, newPosition), storeId);
  }

  Subscribed withConfirmed(long newConfirmed) {
    return new Subscribed(generation, nonce, position, newConfirmed, storeId);
  }

  Subscribed withStoreId(@Nullable UUID newStoreId) {
    return new Subscribed(generation, nonce, position, confirmed, newStoreId);
  }
}
