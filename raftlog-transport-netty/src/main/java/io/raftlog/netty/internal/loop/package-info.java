/** The threads of the event loops. Not exported; only the Netty transport may depend on it. */
@NullMarked
package io.raftlog.netty.internal.loop;

import org.jspecify.annotations.NullMarked;
