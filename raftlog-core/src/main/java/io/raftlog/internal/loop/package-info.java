/**
 * Runs the replicas of a node. Start with {@link io.raftlog.internal.loop.NodeLoop}. Depends on
 * replica and the packages below it.
 */
@NullMarked
package io.raftlog.internal.loop;

import org.jspecify.annotations.NullMarked;
