package io.raftlog.internal.handles.consume;

import java.util.BitSet;

/**
 * What a leader must know of a consumer. Immutable.
 *
 * @param id random, so it differs from those of other nodes and of earlier starts
 * @param slices into how many slices it divides the subscription
 * @param isWilling whether it wants slices
 * @param held the slices that it was granted, or has not let go yet
 */
record GroupMember(
    long id,
    String logId,
    String name,
    int slices,
    long leaseNanos,
    boolean isWilling,
    BitSet held) {}
