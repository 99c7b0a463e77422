/**
 * Consumers, and the calls that move their subscriptions. Deterministic if its ports are.
 *
 * <ol>
 *   <li>{@code Consumers} sends each peer a {@code ConsumerHeartbeat} of this node's consumers,
 *       which renews their leases.
 *   <li>On a log's leader, a {@code SliceAssignor} decides who gets which slice. The grants go back
 *       in the leader's report.
 *   <li>A {@code GroupConsumer} claims each granted {@code Slice} in the log, which fences the
 *       previous owner.
 *   <li>{@code SliceReads} reads the log once for all slices. {@code SliceWork} starts a {@code
 *       Delivery}, which calls the handler, and commits. {@code Retries} decides what follows a
 *       failure.
 *   <li>{@code Stalls} and {@code Fitness} explain what is not advancing, for the status and for
 *       the leader.
 * </ol>
 *
 * <p>Only the claim gives safety. Leases and grants live in memory, and only keep the instances
 * from fencing each other.
 */
@NullMarked
package io.raftlog.internal.handles.consume;

import org.jspecify.annotations.NullMarked;
