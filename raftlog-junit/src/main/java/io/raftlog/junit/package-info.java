/**
 * In-memory clusters for an application's tests: start with {@link
 * io.raftlog.junit.RaftLogCluster}.
 */
@NullMarked
package io.raftlog.junit;

import org.jspecify.annotations.NullMarked;
