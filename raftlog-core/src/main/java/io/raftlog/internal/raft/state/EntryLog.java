package io.raftlog.internal.raft.state;

import io.raftlog.internal.format.entry.Extent;
import io.raftlog.internal.format.entry.Membership;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log metadata that the Raft algorithm needs: terms, memberships, the sizes of the newest
 * entries, and the changes that the next write must store. Owned by the loop thread.
 */
public final class EntryLog {
  /** A membership and the index of its entry. */
  public record MembershipAt(long index, Membership membership) {}

  private TermHistory terms;

  /**
   * The memberships in the log, newest first. An older membership takes effect again if the newest
   * membership's entry is truncated.
   */
  private final ArrayDeque<MembershipAt> memberships = new ArrayDeque<>();

  private TailSizes sizes;

  /** The last entry that was trimmed, 0 for none. It is committed, and only its term is known. */
  private long baseIndex;

  /** The last index that has been included in a write, which may not be durable yet. */
  private long writtenIndex;

  /** The first index that changed since the last write; beyond the last index if none. */
  private long changedFrom;

  public EntryLog(Recovered recovered) {
    long last = recovered.lastIndex();
    baseIndex = recovered.firstIndex() - 1;
    terms = new TermHistory(baseIndex);
    List<io.raftlog.spi.StoredState.TermStart> starts = recovered.terms();
    for (int i = 0; i < starts.size(); i++) {
      long to = i + 1 < starts.size() ? starts.get(i + 1).index() - 1 : last;
      terms.append(starts.get(i).term(), starts.get(i).index(), to);
    }
    Invariants.check(
        terms.lastIndex() == last, "term starts end before the log", terms.lastIndex(), last);
    for (MembershipAt at : recovered.memberships()) {
      memberships.push(at);
    }
    sizes = new TailSizes(last + 1);
    writtenIndex = last;
    changedFrom = last + 1;
  }

  public void append(Extent extent, long commitIndex) {
    Invariants.check(
        extent.index() == lastIndex() + 1,
        "entries must be contiguous",
        extent.index(),
        lastIndex());
    terms.append(extent.term(), extent.index(), extent.index());
    sizes.add(extent.bytes());
    Membership membership = extent.membership();
    // Ignore a membership that is older than the current one. After a snapshot is installed, the
    // retained entries still have to arrive, and the snapshot's membership may be newer than
    // theirs.
    if (membership != null && extent.index() > membershipIndex()) {
      forgetMembershipsBefore(commitIndex);
      memberships.push(new MembershipAt(extent.index(), membership));
    }
  }

  /** Drops the memberships that are older than the newest committed membership. */
  private void forgetMembershipsBefore(long commitIndex) {
    boolean committedSeen = false;
    for (Iterator<MembershipAt> i = memberships.iterator(); i.hasNext(); ) {
      MembershipAt at = i.next();
      if (committedSeen) {
        i.remove();
      }
      committedSeen |= at.index() <= commitIndex;
    }
  }

  public void truncate(long fromIndex) {
    terms.truncate(fromIndex);
    sizes.truncate(fromIndex);
    while (!memberships.isEmpty() && memberships.peek().index() >= fromIndex) {
      memberships.pop();
    }
    changedFrom = Math.min(changedFrom, fromIndex);
  }

  public long baseIndex() {
    return baseIndex;
  }

  public void trimTo(long index) {
    baseIndex = index;
  }

  /**
   * Drops all entries, and continues the log after {@code index}. The caller stores this change.
   */
  public void restartAfter(long index, long term, MembershipAt membership) {
    Invariants.check(!hasChanges(), "a snapshot overtook a write", index);
    baseIndex = index;
    terms = new TermHistory(index);
    terms.append(term, index, index);
    memberships.clear();
    memberships.push(membership);
    sizes = new TailSizes(index + 1);
    writtenIndex = index;
    changedFrom = index + 1;
  }

  /** Whether the log has changes that have not been included in a write yet. */
  public boolean hasChanges() {
    return changedFrom <= lastIndex() || changedFrom <= writtenIndex;
  }

  /** Returns the changes that the next write must store, and marks them as written. */
  public LogChange takeChange() {
    long truncateFrom = changedFrom <= writtenIndex ? changedFrom : 0;
    LogChange change = new LogChange(truncateFrom, changedFrom, lastIndex());
    writtenIndex = lastIndex();
    changedFrom = lastIndex() + 1;
    return change;
  }

  /**
   * The changes that a write must make to the stored log.
   *
   * @param truncateFrom remove this index and everything after it first; 0 for none
   * @param fromIndex the first entry to append
   * @param toIndex the last entry to append; below fromIndex for none
   */
  public record LogChange(long truncateFrom, long fromIndex, long toIndex) {}

  public long lastIndex() {
    return terms.lastIndex();
  }

  public long lastTerm() {
    return terms.lastTerm();
  }

  /** The term of an entry, 0 for index 0, -1 for an entry that this log does not have. */
  public long termAt(long index) {
    return terms.termAt(index);
  }

  public long firstIndexOfTermAt(long index) {
    return terms.firstIndexOfTermAt(index);
  }

  public long lastIndexUpToTerm(long term) {
    return terms.lastIndexUpToTerm(term);
  }

  /**
   * The current membership: the newest in the log, committed or not (§6); null if there is none.
   */
  public @Nullable Membership membership() {
    MembershipAt newest = memberships.peek();
    return newest == null ? null : newest.membership();
  }

  /** The membership before the current one. May be null once the current one is committed. */
  public @Nullable Membership previousMembership() {
    return memberships.stream().skip(1).findFirst().map(MembershipAt::membership).orElse(null);
  }

  /** The index of the current membership, or 0 if there is none. */
  public long membershipIndex() {
    MembershipAt newest = memberships.peek();
    return newest == null ? 0 : newest.index();
  }

  /** The sizes of the newest entries, which are held in memory. */
  public TailSizes sizes() {
    return sizes;
  }
}
