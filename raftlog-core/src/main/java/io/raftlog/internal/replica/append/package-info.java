/**
 * The append path, from the caller to the outcome.
 *
 * <ol>
 *   <li>{@code AppendAccumulator} accepts an append on the caller's thread, and encodes it into an
 *       {@code AppendBatch}.
 *   <li>{@code AppendDispatcher} sends the batch to the leader, by a {@code LocalRoute} or a {@code
 *       RemoteRoute}; {@code PendingAppends} holds all appends without an outcome.
 *   <li>On the leader, {@code Admission} checks each producer's sequence numbers and builds the
 *       entry. Batches from other nodes arrive through {@code ForwardedAppends}.
 *   <li>{@code PendingAppends} finds the outcome when this node applies the entry. {@code
 *       AppendFailures} creates the exceptions for appends that fail.
 * </ol>
 */
@NullMarked
package io.raftlog.internal.replica.append;

import org.jspecify.annotations.NullMarked;
