/**
 * Converts frame headers to messages and back. Start with {@link
 * io.raftlog.internal.format.wire.WireCodec}. Apart from the client protocol, only this package
 * uses protobuf.
 */
@NullMarked
package io.raftlog.internal.format.wire;

import org.jspecify.annotations.NullMarked;
