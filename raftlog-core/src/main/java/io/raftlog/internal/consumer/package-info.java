/**
 * Implements consumer groups, and the calls that seek their subscriptions. The code is
 * deterministic if its {@code ConsumerPorts} are.
 *
 * <ol>
 *   <li>{@code Consumers} sends each peer a {@code ConsumerHeartbeat} of this node's consumers,
 *       which renews their leases.
 *   <li>On a log's leader, {@code Leases} lets a {@code SliceAssignor} decide who gets which slice.
 *       The assignments go back in the leader's heartbeat.
 *   <li>A {@code GroupConsumer} claims each assigned {@code Slice} in the log, which fences the
 *       previous owner.
 *   <li>{@code SliceReads} reads the log once for all slices. {@code SliceWork} starts a {@code
 *       Delivery}, which calls the handler and waits for its {@code HandlerWrites}, and commits.
 *       {@code FailureRule} decides what follows a failure, and {@code Retries} carries that out.
 *   <li>{@code Stalls} and {@code Fitness} explain what is not advancing, for the status and for
 *       the leader.
 * </ol>
 *
 * <p>This package connects the parts. Steps 1 and 2 use {@code assignment}, and steps 3 to 5 use
 * {@code delivery}, which uses {@code failures}, {@code keys}, {@code writes} and {@code
 * deadletters}. All of them use {@code call}.
 *
 * <p>Safety depends only on the fencing that claims provide. Leases and assignments live in memory,
 * and only keep the instances from working on one slice concurrently. {@code Timings} has all fixed
 * durations.
 */
@NullMarked
package io.raftlog.internal.consumer;

import org.jspecify.annotations.NullMarked;
