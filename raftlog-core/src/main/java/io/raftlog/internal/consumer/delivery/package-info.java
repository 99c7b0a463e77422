/**
 * Delivers the records of a consumer's slices to its handler, retries failed records and commits
 * offsets. Start reading at {@code Slice}, which holds the state, and {@code SliceWork}, which
 * advances it.
 */
@NullMarked
package io.raftlog.internal.consumer.delivery;

import org.jspecify.annotations.NullMarked;
