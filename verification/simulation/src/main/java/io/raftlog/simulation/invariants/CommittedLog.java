package io.raftlog.simulation.invariants;

import io.raftlog.Retention;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.entry.TrimState;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.spi.StoredEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All entries that any replica has committed so far. They must never change. */
public final class CommittedLog {
  /**
   * A committed entry.
   *
   * @param entry the entry
   * @param prefixHash the hash of this entry and all before it
   * @param inTerm the term in which it was committed, or a later one
   */
  public record Committed(StoredEntry entry, long prefixHash, long inTerm) {
    /**
     * Returns the entry's runs, each of which holds consecutive records of one producer or one
     * control operation. They are read from the decompressed bytes, so that no check relies on the
     * summary that a compressed entry carries.
     */
    public RunCursor runs() {
      return new RunCursor(LogEntry.parse(entry.bytes()).decompressed().bytes());
    }
  }

  private final List<Committed> entries = new ArrayList<>();

  /** The start offset and retention that each trim entry sets, by Raft index. */
  private final TreeMap<Long, TrimState> trims = new TreeMap<>(Map.of(0L, TrimState.NONE));

  private final Set<Long> startOffsets = new HashSet<>(Set.of(0L));

  private @Nullable Membership membership;

  CommittedLog() {}

  void add(Committed entry) {
    entries.add(entry);
    ByteBuffer bytes = entry.entry().bytes().slice();
    if (entry.entry().recordCount() == 0 && EntryLayout.header(bytes).kind() == EntryKind.TRIM) {
      TrimState trim = TrimState.decode(bytes.position(EntryLayout.HEADER_BYTES));
      trims.put(lastIndex(), trim);
      startOffsets.add(trim.startOffset());
    } else if (OneMembershipChange.isMembership(entry.entry())) {
      changeTo(Membership.decode(bytes.position(EntryLayout.HEADER_BYTES)));
    }
  }

  /**
   * Checks that voters change only through joint consensus (Raft §6), and that the version of the
   * cluster's intended voter list never decreases.
   */
  private void changeTo(Membership next) {
    Membership last = membership;
    Violation.unless(
        last == null
            || (last.voters().equals(next.isJoint() ? next.outgoing() : next.voters())
                && !(last.isJoint() && next.isJoint())
                && next.planVersion() >= last.planVersion()),
        "MajoritiesOverlap",
        () -> next + " follows " + last);
    membership = next;
  }

  /** The last committed membership, or null. */
  public @Nullable Membership membership() {
    return membership;
  }

  /** The last committed index. */
  public long lastIndex() {
    return entries.size();
  }

  /** The committed entry at an index, from 1. */
  public Committed at(long index) {
    return entries.get((int) index - 1);
  }

  /** The state of the last trim entry up to an index. */
  public TrimState trimAt(long index) {
    return Objects.requireNonNull(trims.floorEntry(index)).getValue();
  }

  /** Whether the offset is the log's current start offset, or an earlier start offset. */
  public boolean hasBegunAt(long offset) {
    return startOffsets.contains(offset);
  }

  /** Whether any committed trim entry has set the given retention. */
  public boolean hasRetained(Retention retention) {
    return trims.values().stream().anyMatch(trim -> retention.equals(trim.retention()));
  }

  /** The log's end offset after the entry at {@code index}. */
  public long endOffsetAt(long index) {
    return index == 0 ? 0 : at(index).entry().firstOffset() + at(index).entry().recordCount();
  }
}
