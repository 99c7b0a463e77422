/**
 * Trimming, retention and checkpoints. {@code Trimming} is the entry point.
 *
 * <ul>
 *   <li>{@code TrimProposer} runs on the leader, and trims according to the retention policy or to
 *       the requests from {@code TrimCalls}. {@code TrimGuard} lets the node examine the records
 *       first.
 *   <li>{@code Checkpoints} writes checkpoints, and deletes the trimmed entries from the disk.
 *       {@code LogMeasurement} indexes the sizes and ages of old entries.
 *   <li>{@code CheckpointSender} and {@code CheckpointReceiver} transfer a checkpoint to a follower
 *       that needs entries which the leader has already deleted.
 * </ul>
 */
@NullMarked
package io.raftlog.internal.replica.trim;

import org.jspecify.annotations.NullMarked;
