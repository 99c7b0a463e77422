/**
 * Keeps the positions of durable subscriptions, and the ranges of internal records that they may
 * pass. Start with {@link io.raftlog.internal.position.PositionTable}. Depends on entry only; log,
 * append, read, replica and node depend on it.
 */
@NullMarked
package io.raftlog.internal.position;

import org.jspecify.annotations.NullMarked;
