/**
 * Starts, watches and kills JVMs, for end-to-end tests and benchmarks. Start with {@link
 * io.raftlog.harness.ProcessCluster}; {@link io.raftlog.harness.NodeMain} supports the programs
 * that run in its processes.
 */
@NullMarked
package io.raftlog.harness;

import org.jspecify.annotations.NullMarked;
