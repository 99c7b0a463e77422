/** Measures the memory, threads and CPU time of a replica that runs in its own process. */
@NullMarked
package io.raftlog.benchmarks.footprint;

import org.jspecify.annotations.NullMarked;
