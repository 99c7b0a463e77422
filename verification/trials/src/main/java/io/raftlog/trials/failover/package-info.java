/**
 * End-to-end tests that kill the leader under load: {@link io.raftlog.trials.failover.Failover}
 * within one JVM and {@link io.raftlog.trials.failover.KillNine} with three processes.
 */
@NullMarked
package io.raftlog.trials.failover;

import org.jspecify.annotations.NullMarked;
