/**
 * The simulated cluster: nodes, disks, clocks, the network and their faults. Start with {@link
 * io.raftlog.simulation.cluster.Cluster}. The clients and the runs depend on it.
 */
@NullMarked
package io.raftlog.simulation.cluster;

import org.jspecify.annotations.NullMarked;
