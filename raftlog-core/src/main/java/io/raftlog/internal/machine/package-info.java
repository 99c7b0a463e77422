/**
 * Runs an application's state machine on a replica. Start at {@link
 * io.raftlog.internal.machine.ReplicatedMachine}; docs/design/architecture.md#state-machines has
 * the protocol. The package is deterministic if its {@code MachinePorts} are, so the simulator can
 * run it.
 */
@NullMarked
package io.raftlog.internal.machine;

import org.jspecify.annotations.NullMarked;
