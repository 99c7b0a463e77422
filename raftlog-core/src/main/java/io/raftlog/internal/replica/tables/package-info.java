/**
 * The tables that every replica derives from the committed entries. {@code ProducerTable} knows
 * which sequences of each producer are in the log. {@code PositionTable} has the committed offsets
 * of durable subscriptions.
 */
@NullMarked
package io.raftlog.internal.replica.tables;

import org.jspecify.annotations.NullMarked;
