/**
 * State machines in the simulator: their threads, clients and operator, and the model that checks
 * them. Start with {@link io.raftlog.simulation.machines.MachineWorkload}. Only {@link
 * io.raftlog.simulation.MachineTrial} depends on it.
 */
@NullMarked
package io.raftlog.simulation.machines;

import org.jspecify.annotations.NullMarked;
