/**
 * One log's replica: feeds the Raft core with events from callers, disk and network, and carries
 * out its decisions. Start with {@link io.raftlog.internal.replica.Replica#doWork}. {@code Inbox}
 * queues the events, {@code MessageIntake} distributes messages, {@code Replicator} sends them,
 * {@code StatusBoard} publishes the status.
 */
@NullMarked
package io.raftlog.internal.replica;

import org.jspecify.annotations.NullMarked;
