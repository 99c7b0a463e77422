/**
 * Converts between the messages of {@code client.proto} and raftlog's types, for both ends of a
 * client's connection, and defines the durations of a failover. Only {@code remote} and {@code
 * node} depend on it.
 */
@NullMarked
package io.raftlog.internal.remote.wire;

import org.jspecify.annotations.NullMarked;
