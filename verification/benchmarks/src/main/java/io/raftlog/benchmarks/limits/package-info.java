/**
 * Measures the raw disk and network performance of the host: start with {@link
 * io.raftlog.benchmarks.limits.Limits}.
 */
@NullMarked
package io.raftlog.benchmarks.limits;

import org.jspecify.annotations.NullMarked;
