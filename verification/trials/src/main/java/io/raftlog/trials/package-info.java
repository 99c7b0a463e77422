/**
 * End-to-end tests, called trials in the class names. They kill processes or nodes that are using a
 * log, and then compare every record of the log with what was sent. Start with {@link
 * io.raftlog.trials.failover.Failover}, {@link io.raftlog.trials.failover.KillNine} or {@link
 * io.raftlog.trials.outbox.OutboxTrial}; this package reads their options and input.
 */
@NullMarked
package io.raftlog.trials;

import org.jspecify.annotations.NullMarked;
