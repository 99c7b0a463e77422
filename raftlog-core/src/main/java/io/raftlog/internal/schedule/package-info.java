/**
 * Decides which replicas of a node run: idle ones sleep, and leaders spread. Start with {@link
 * io.raftlog.internal.schedule.Scheduler}. Deterministic; depends on replica and the packages below
 * it.
 */
@NullMarked
package io.raftlog.internal.schedule;

import org.jspecify.annotations.NullMarked;
