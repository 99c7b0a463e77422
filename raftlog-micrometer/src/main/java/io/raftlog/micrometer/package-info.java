/** Metrics of a node for Micrometer: start at {@link io.raftlog.micrometer.RaftLogMetrics}. */
@NullMarked
package io.raftlog.micrometer;

import org.jspecify.annotations.NullMarked;
