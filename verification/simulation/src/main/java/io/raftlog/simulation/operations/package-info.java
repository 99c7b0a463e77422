/**
 * Whole nodes in the simulator, with their agent, catalog and scheduler, and simulated
 * applications, clients and operators. Start with {@link
 * io.raftlog.simulation.operations.Operations}. Only the runs, such as {@link
 * io.raftlog.simulation.OperationsTrial}, depend on this package.
 */
@NullMarked
package io.raftlog.simulation.operations;

import org.jspecify.annotations.NullMarked;
