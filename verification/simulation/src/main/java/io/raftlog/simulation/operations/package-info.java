/**
 * Whole nodes in the simulator, with their agent, catalog and scheduler, and the people who use
 * them. Start with {@link io.raftlog.simulation.operations.Operations}. Only {@link
 * io.raftlog.simulation.OperationsTrial} depends on it.
 */
@NullMarked
package io.raftlog.simulation.operations;

import org.jspecify.annotations.NullMarked;
