/**
 * Runs an application's state machine on a replica. Start at {@link
 * io.raftlog.internal.machine.ReplicatedMachine}; docs/design/state-machines.md has the protocol.
 * Deterministic if its ports are. Only the node depends on this package.
 */
@NullMarked
package io.raftlog.internal.machine;

import org.jspecify.annotations.NullMarked;
