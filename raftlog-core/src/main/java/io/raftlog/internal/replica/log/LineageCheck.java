package io.raftlog.internal.replica.log;

import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.message.Lineage;
import io.raftlog.internal.raft.TwoHistoriesException;

/**
 * Keeps this replica's {@link Lineage}, and compares it with the leader's. Raft takes entries with
 * the same index and term to be equal, which is false once a restored disk has let a term be used
 * twice. Owned by the loop thread.
 *
 * <p>There are no false alarms: for a given origin and term, the checksum depends only on committed
 * entries. Because the checksum is chained, neither later elections nor trims hide a difference.
 *
 * <p>The check has these gaps:
 *
 * <ul>
 *   <li>A follower can lose its records silently if it had not yet saved that they were committed.
 *   <li>It can also lose them if the leader has trimmed past the follower's last entry, unless the
 *       follower's history has the later timestamps.
 *   <li>Before it stops, a follower can store entries of the other history, including a trim that
 *       deletes its own records. This can happen if its log ends exactly where the leader's
 *       retained log begins, or where the leader's log ended at its election. It can also happen if
 *       the entry that the leader resends replaces an uncommitted entry of another term.
 *   <li>A difference can be missed if both histories have identical timestamps, as with unset
 *       clocks, or if it precedes an upgrade, an import or the installation of a leader's
 *       checkpoint.
 * </ul>
 *
 * <p>The lineage covers the index, term and timestamp of each term's first committed entry. It is
 * stored in the hard state, and not in checkpoints.
 */
public final class LineageCheck {
  private Lineage own;
  private Lineage ofLeader = Lineage.NONE;

  LineageCheck(Lineage stored) {
    this.own = stored;
  }

  /** The lineage of the applied entries. */
  public Lineage own() {
    return own;
  }

  /**
   * Compares the lineages, now or as soon as this replica applies an entry of the leader's term.
   *
   * @throws TwoHistoriesException if they differ
   */
  public void onLeaderLineage(Lineage lineage) {
    ofLeader = lineage;
    compare();
  }

  /**
   * Adds the next committed entry, before its records become visible.
   *
   * @throws TwoHistoriesException if the lineage then differs from the leader's
   */
  void onApply(EntryHeader entry) {
    own = own.after(entry);
    compare();
  }

  /** Starts a new lineage with the next entry, because a leader's checkpoint may skip terms. */
  void onCheckpointInstalled() {
    own = Lineage.NONE;
  }

  /** Whether a lineage is comparable with this replica's, and shows another history. */
  public boolean differsFrom(Lineage other) {
    return own.term() == other.term()
        && own.origin() == other.origin()
        && own.checksum() != other.checksum();
  }

  private void compare() {
    if (own.term() != ofLeader.term()) {
      return;
    }
    if (differsFrom(ofLeader)) {
      throw new TwoHistoriesException("in or before term " + own.term());
    }
    // A checksum with another origin cannot be compared. Adopt it, so that later ones can be.
    own = ofLeader;
  }
}
