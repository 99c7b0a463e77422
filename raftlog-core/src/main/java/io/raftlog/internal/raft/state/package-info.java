/**
 * The state that the algorithm keeps of a log: term and vote, the terms and sizes of its entries,
 * its memberships, and the settings. Start with {@link io.raftlog.internal.raft.state.EntryLog}.
 */
@NullMarked
package io.raftlog.internal.raft.state;

import org.jspecify.annotations.NullMarked;
