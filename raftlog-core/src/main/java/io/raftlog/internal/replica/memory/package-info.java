/**
 * The bounds on the heap that the logs of a node share: for appends in flight, caches and reads.
 * Start with {@code HeapShares}.
 */
@NullMarked
package io.raftlog.internal.replica.memory;

import org.jspecify.annotations.NullMarked;
