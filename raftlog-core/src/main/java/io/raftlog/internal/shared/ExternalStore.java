package io.raftlog.internal.shared;

import io.raftlog.RaftLog;
import io.raftlog.RetryLaterException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A database in which a consumer's handler stores each slice's offset together with the effects of
 * its records. The log then records which offsets were committed to the store, so that the consumer
 * blocks if the store loses commits in a failover or a restore. raftlog-jdbc implements this
 * interface; a consumer gets its store from {@link HiddenOptions#withStore}, or from a handler of
 * {@link RaftLog#consumeBatches} that implements this interface.
 *
 * <p>A slice's <em>confirmed offset</em> is the offset after the last record for which the handler
 * returned normally. It does not advance when a record is skipped, is sent to the dead-letter log,
 * or is handled by a consumer without a store. A {@linkplain RaftLog#seek seek} lowers all
 * confirmed offsets to at most its target. In a group that was created without a store, each slice
 * gets its confirmed offset with the first batch of a consumer that has a store.
 */
@FunctionalInterface
public interface ExternalStore {
  /**
   * Checks that the store has lost no commits, by comparing its offsets with the confirmed offsets
   * in the log. The consumer calls this method on a handler thread, one call at a time: after it
   * has claimed slices and before it delivers their records, and then every five seconds. Batches
   * of other slices may run meanwhile.
   *
   * @param expected the store id and the confirmed offsets that the log had recorded before this
   *     call began
   * @return the store id, a random id that is kept in the store and identifies it. The log records
   *     the first id that is returned for the group, and a consumer whose store returns a different
   *     id blocks
   * @throws RetryLaterException to block all slices of this consumer until a later check passes
   * @throws Exception if the store cannot be checked. In that case only newly claimed slices wait,
   *     and after ten seconds they move to another instance if there is one
   */
  UUID check(Expected expected) throws Exception;

  /**
   * The store id and confirmed offsets that the log has recorded for the store of a consumer group.
   * Immutable.
   */
  interface Expected {
    /**
     * Returns the id of the group's store. A seek removes the id, so that a group can move to
     * another store.
     *
     * @return empty if no check has passed since the group was created, or since its last seek
     */
    Optional<UUID> storeId();

    /**
     * Returns the confirmed offsets. After a slice count change, the new slices start at 0, and the
     * offsets of the earlier slices still apply.
     *
     * @return for each slice count, the confirmed offset of each slice, or 0 if it has none
     */
    Map<Integer, List<Long>> confirmed();

    /** {@return the group's current slice count, which is always a key of {@link #confirmed}} */
    int slices();
  }
}
