/**
 * Trimming, retention and checkpoints. {@code Trimming} is the entry point.
 *
 * <ul>
 *   <li>Where the log begins: {@code TrimProposer} runs on the leader, and trims according to the
 *       retention policy or to the requests from {@code TrimCalls}.
 *   <li>The disk: {@code Checkpoints} deletes entries; {@code LogMeasurement} finds their sizes and
 *       ages.
 *   <li>Followers that need trimmed entries: {@code CheckpointSender} and {@code
 *       CheckpointReceiver}.
 * </ul>
 */
@NullMarked
package io.raftlog.internal.replica.trim;

import org.jspecify.annotations.NullMarked;
