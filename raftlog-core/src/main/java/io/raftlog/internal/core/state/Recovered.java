package io.raftlog.internal.core.state;

import io.raftlog.spi.StoredState.TermStart;
import java.util.List;

/**
 * What a replica found in its storage.
 *
 * @param hardState term, vote and formation
 * @param firstIndex the first entry in the storage
 * @param lastIndex the last entry in the storage; all entries are durable
 * @param terms where each term begins; after a trim, from the entry before the first on
 * @param memberships the newest committed membership and those after it, oldest first
 * @param commitIndex the last index that is known to be committed
 * @param snapshotIndex the index of a snapshot that the log has not reached yet, else 0
 */
public record Recovered(
    HardState hardState,
    long firstIndex,
    long lastIndex,
    List<TermStart> terms,
    List<EntryLog.MembershipAt> memberships,
    long commitIndex,
    long snapshotIndex) {
  /** A log that waits for no entries of a snapshot. */
  public Recovered(
      HardState hardState,
      long firstIndex,
      long lastIndex,
      List<TermStart> terms,
      List<EntryLog.MembershipAt> memberships,
      long commitIndex) {
    this(hardState, firstIndex, lastIndex, terms, memberships, commitIndex, 0);
  }
}
