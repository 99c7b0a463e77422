/**
 * Decides which replicas of a node run: idle ones sleep, and leaders spread. Start with {@link
 * io.raftlog.internal.node.schedule.Scheduler}. Deterministic.
 */
@NullMarked
package io.raftlog.internal.node.schedule;

import org.jspecify.annotations.NullMarked;
