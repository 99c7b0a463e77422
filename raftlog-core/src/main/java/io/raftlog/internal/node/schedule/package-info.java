/**
 * Decides which replicas of a node run, suspends idle ones, and balances leaders. Start with {@link
 * io.raftlog.internal.node.schedule.Scheduler}. The package is deterministic, so the simulator can
 * run it.
 */
@NullMarked
package io.raftlog.internal.node.schedule;

import org.jspecify.annotations.NullMarked;
