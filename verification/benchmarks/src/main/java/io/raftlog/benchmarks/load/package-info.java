/**
 * Load generators that measure latency and resource use: start with {@link
 * io.raftlog.benchmarks.load.Load}.
 */
@NullMarked
package io.raftlog.benchmarks.load;

import org.jspecify.annotations.NullMarked;
