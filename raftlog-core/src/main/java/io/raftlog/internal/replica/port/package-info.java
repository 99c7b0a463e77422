/**
 * A replica's settings, and its ports to the disk, the network, the clock and the callers. Start
 * with {@link io.raftlog.internal.replica.port.ReplicaPorts}.
 */
@NullMarked
package io.raftlog.internal.replica.port;

import org.jspecify.annotations.NullMarked;
