/** Parses addresses, resolves host names, and decides where to listen. Not exported. */
@NullMarked
package io.raftlog.netty.internal.address;

import org.jspecify.annotations.NullMarked;
