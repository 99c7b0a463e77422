package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.ControlRun;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state of a durable subscription, or of one slice of a consumer group.
 *
 * @param generation identifies the current owner, and fences earlier owners. It is the index of the
 *     entry in which the owner claimed the subscription or, after a seek, a number that matches no
 *     owner
 * @param nonce the random number that identifies that claim
 * @param position the committed offset: the offset of the first record that is not processed
 * @param confirmed the offset that the group's external store, such as its database, has confirmed.
 *     It is at most the committed offset; {@link ControlRun#UNTRACKED} if the log does not track it
 * @param storeId the UUID that identifies the group's external store, or null; the same in all
 *     slices of a group
 */
public record Subscribed(
    long generation, long nonce, long position, long confirmed, @Nullable UUID storeId) {
  /** A subscription without an external store. */
  public Subscribed(long generation, long nonce, long position) {
    this(generation, nonce, position, ControlRun.UNTRACKED, null);
  }

  /** Whether this subscription has a confirmed offset or the id of an external store. */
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

  /**
   * Returns a copy with another committed offset. A confirmed offset above the new committed offset
   * is lowered to it.
   */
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
