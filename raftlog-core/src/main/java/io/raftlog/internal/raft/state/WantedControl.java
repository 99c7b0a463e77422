package io.raftlog.internal.raft.state;

import io.raftlog.internal.format.entry.Membership;
import org.jspecify.annotations.Nullable;

/**
 * A no-op or membership entry that the leader must create and propose.
 *
 * @param membership the membership in the entry, or null for a no-op
 */
public record WantedControl(@Nullable Membership membership) {}
