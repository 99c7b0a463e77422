package io.raftlog.internal.raft.state;

import io.raftlog.spi.StoredState.TermStart;
import java.util.List;

/**
 * What a replica found in its storage.
 *
 * @param hardState the term, vote and formation id
 * @param firstIndex the first entry in the storage
 * @param lastIndex the last entry in the storage; all entries are durable
 * @param terms the first index of each term; after a trim, also covers the last trimmed entry
 * @param memberships the newest committed membership and all later memberships, oldest first
 * @param commitIndex the last index that is known to be committed
 * @param snapshotIndex the index of an installed snapshot that is ahead of the log's entries, or 0
 * @param storedByAll a committed index that all voters have stored, or 0
 */
public record Recovered(
    HardState hardState,
    long firstIndex,
    long lastIndex,
    List<TermStart> terms,
    List<EntryLog.MembershipAt> memberships,
    long commitIndex,
    long snapshotIndex,
    long storedByAll) {}
