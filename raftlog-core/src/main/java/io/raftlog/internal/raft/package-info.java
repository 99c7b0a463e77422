/**
 * The Raft algorithm, without I/O, clock, threads or payload bytes. Start with {@link
 * io.raftlog.internal.raft.RaftCore}.
 */
@NullMarked
package io.raftlog.internal.raft;

import org.jspecify.annotations.NullMarked;
