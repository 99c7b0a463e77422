/**
 * One node: {@code Node} starts and closes it, {@code LocalLogs} has one replica for each log,
 * {@code NodeLoop} runs the replicas, and {@code FrameRouter} hands them what the transport
 * receives.
 */
@NullMarked
package io.raftlog.internal.node;

import org.jspecify.annotations.NullMarked;
