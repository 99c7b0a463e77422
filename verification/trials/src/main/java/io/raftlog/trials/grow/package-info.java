/**
 * Changes the members of a cluster under load. Start with {@link io.raftlog.trials.grow.GrowTrial};
 * no other package depends on this one.
 */
@NullMarked
package io.raftlog.trials.grow;

import org.jspecify.annotations.NullMarked;
