/**
 * Runs a node or a client. {@code Node} starts and closes a node, {@code LocalLogs} holds one
 * replica for each log, {@code NodeLoop} runs the replicas, and {@code FrameRouter} passes received
 * frames to the replicas. {@code Client} starts and closes a client. These classes get their clocks
 * and threads from {@code InstanceRuntime} and {@code NodeRuntime}.
 */
@NullMarked
package io.raftlog.internal.node;

import org.jspecify.annotations.NullMarked;
