/**
 * The Raft algorithm, without I/O, clock, threads or payload bytes. Start with {@link
 * io.raftlog.internal.core.RaftCore}.
 */
@NullMarked
package io.raftlog.internal.core;

import org.jspecify.annotations.NullMarked;
