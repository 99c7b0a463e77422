/** Runs the broker example in processes: under load, killed, and in a browser. */
@NullMarked
package io.raftlog.trials.broker;

import org.jspecify.annotations.NullMarked;
