/**
 * Starts, watches and kills JVMs, for the trials, the benchmarks and tests. Start with {@link
 * io.raftlog.harness.ProcessCluster}; {@link io.raftlog.harness.NodeMain} is the inside of its
 * processes.
 */
@NullMarked
package io.raftlog.harness;

import org.jspecify.annotations.NullMarked;
