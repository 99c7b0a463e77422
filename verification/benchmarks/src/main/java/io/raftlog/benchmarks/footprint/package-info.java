/** Measures what a replica costs as a process of its own. */
@NullMarked
package io.raftlog.benchmarks.footprint;

import org.jspecify.annotations.NullMarked;
