/**
 * Converts between the messages of {@code client.proto} and raftlog's types, for both ends of a
 * client's connection. Only {@code remote} depends on it.
 */
@NullMarked
package io.raftlog.internal.remote.wire;

import org.jspecify.annotations.NullMarked;
