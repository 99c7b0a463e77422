/**
 * Queues outbound frames and turns them into packets. Not exported; depends on no other package of
 * this module.
 */
@NullMarked
package io.raftlog.netty.internal.frame;

import org.jspecify.annotations.NullMarked;
