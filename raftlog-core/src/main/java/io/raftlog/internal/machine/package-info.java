/**
 * Runs an application's state machine on a replica. Start at {@link
 * io.raftlog.internal.machine.ReplicatedMachine}; docs/design/state-machines.md has the protocol.
 * Deterministic if its ports are.
 */
@NullMarked
package io.raftlog.internal.machine;

import org.jspecify.annotations.NullMarked;
