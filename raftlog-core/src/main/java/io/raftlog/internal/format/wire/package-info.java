/**
 * Converts frame headers to messages and back. Start with {@link
 * io.raftlog.internal.format.wire.WireCodec}. The only package that uses protobuf.
 */
@NullMarked
package io.raftlog.internal.format.wire;

import org.jspecify.annotations.NullMarked;
