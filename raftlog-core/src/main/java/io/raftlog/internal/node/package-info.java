/**
 * Runs a node or a client. {@code Node} starts and closes a node, {@code LocalLogs} holds one
 * replica for each log, {@code NodeLoop} runs the replicas, and {@code FrameRouter} passes received
 * frames to the replicas. {@code Client} starts and closes a client. These classes get their clocks
 * and threads from {@code InstanceRuntime} and {@code NodeRuntime}.
 *
 * <p>{@code NodeHealth} decides whether the node is alive and ready.
 *
 * <p>Three interfaces let the simulator run this package unchanged. {@code ArchitectureTest}
 * forbids system clocks, threads and unseeded random numbers in all classes but their
 * implementations.
 *
 * <ul>
 *   <li>{@code InstanceRuntime} supplies the clocks, timer, callback thread, delivery threads and
 *       waits of a node or a client: {@code SystemRuntime} in production, and {@code
 *       ProcessRuntime} in the simulator.
 *   <li>{@code NodeRuntime} supplies a node's other threads, and the sizes that the simulator
 *       shrinks ({@code NodeSizes}): {@code SystemNodeRuntime} in production, and {@code
 *       MemberRuntime} in the simulator.
 *   <li>{@code EventLoop} is the thread that runs the replicas: {@code NodeLoop} in production, and
 *       {@code SimulatedLoop} in the simulator.
 * </ul>
 */
@NullMarked
package io.raftlog.internal.node;

import org.jspecify.annotations.NullMarked;
