package io.raftlog.simulation.operations;

import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.simulation.checkers.Violation;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the order of each key in a group whose keys wait, for {@link GroupHistory}. It follows the
 * log with sets of offsets: the records that commits have stored as handled beyond their offsets.
 */
final class KeyOrder {
  /** What one claim of a slice has inherited, and what its owner has done. */
  final class Tenure {
    private final SubscriptionId slice;
    private final BitSet mayOmit = (BitSet) storedInGroup.clone();
    private final BitSet mustOmit;
    private final BitSet handled = new BitSet();
    private final BitSet committed = new BitSet();
    private final BitSet omitted = new BitSet();

    /**
     * The hashes of the keys that this owner has delivered, and so must omit no more records of.
     */
    private final Set<Long> begun = new HashSet<>();

    private Tenure(SubscriptionId slice) {
      this.slice = slice;
      this.mustOmit = (BitSet) storedBySlice.getOrDefault(slice, new BitSet()).clone();
    }

    /** Adds a commit, and the waiting keys that it has left in the log. */
    void add(ControlRun.Position commit, KeyProgress keys) {
      for (LogRecord record : records.subList((int) commit.position(), (int) keys.ahead())) {
        if (isIn(slice, record) && keys.keys().stream().noneMatch(key -> covers(key, record))) {
          committed.set((int) record.offset());
        }
      }
      storedInGroup.or(committed);
      storedBySlice.computeIfAbsent(slice, id -> new BitSet()).or(committed);
    }

    /** Checks the owner's next handler call, given the records from its committed offset on. */
    void check(List<LogRecord> owed, Group.Handled call) {
      BitSet before = (BitSet) handled.clone();
      for (long offset : call.offsets()) {
        Violation.unless(
            !mustOmit.get((int) offset),
            "StoredKeysRepeatNothing",
            () -> "%d is stored as handled: %s".formatted(offset, call));
        long hash = GroupHistory.hashOf(records.get((int) offset));
        long due = next(owed, hash, before, offset);
        Violation.unless(
            offset == due,
            "KeysStayInOrder",
            () -> "%d is due for the key of %d: %s".formatted(due, offset, call));
        before.set((int) offset);
      }
      if (call.returned().isDone() && !call.returned().isCompletedExceptionally()) {
        handled.or(before);
      }
    }

    /**
     * Returns the next record of a key, or -1. An owner may omit a key's stored records until it
     * delivers the first one.
     */
    private long next(List<LogRecord> owed, long hash, BitSet done, long delivered) {
      for (LogRecord record : owed) {
        int offset = (int) record.offset();
        if (GroupHistory.hashOf(record) != hash || done.get(offset) || omitted.get(offset)) {
          continue;
        }
        if (offset == delivered || !mayOmit.get(offset) || begun.contains(hash)) {
          begun.add(hash);
          return offset;
        }
        omitted.set(offset);
      }
      return -1;
    }

    /** Checks that the owner's commits cover only handled records. */
    void checkCommits(List<LogRecord> owed, long position, Object claim) {
      for (LogRecord record : owed) {
        int offset = (int) record.offset();
        Violation.unless(
            (offset >= position && !committed.get(offset))
                || handled.get(offset)
                || mayOmit.get(offset),
            "NoRecordIsSkipped",
            () -> "%s has committed, but not handled %d".formatted(claim, offset));
      }
    }
  }

  private final List<LogRecord> records;

  /** The stored records of the current and the earlier slices, and the operator's skips. */
  private final BitSet storedInGroup = new BitSet();

  private final Map<SubscriptionId, BitSet> storedBySlice = new HashMap<>();

  /** Creates the checker for a list that holds the log's records up to the current entry. */
  KeyOrder(List<LogRecord> records) {
    this.records = records;
  }

  private static boolean isIn(SubscriptionId slice, LogRecord record) {
    return GroupHistory.sliceOf(record, slice.sliceCount()) == slice.sliceIndex();
  }

  private static boolean covers(KeyProgress.Key key, LogRecord record) {
    return key.hash() == GroupHistory.hashOf(record)
        && key.first() <= record.offset()
        && record.offset() <= key.last();
  }

  /** Forgets all stored records, because the group was moved or created. */
  void clear() {
    storedInGroup.clear();
    storedBySlice.clear();
  }

  void add(ControlRun.Seek seek) {
    if (seek.mode() == ControlRun.Seek.Mode.SKIP) {
      storedInGroup.set((int) seek.position());
    } else if (seek.mode() == ControlRun.Seek.Mode.REWIND) {
      storedInGroup.clear((int) seek.position(), records.size());
      storedBySlice.values().forEach(stored -> stored.clear((int) seek.position(), records.size()));
    } else if (seek.mode().hasSlices()) {
      storedBySlice.clear();
    }
  }

  Tenure add(ControlRun.Claim claim) {
    SubscriptionId slice = claim.subscription();
    if (claim.keptKeys() == ControlRun.Claim.KeptKeys.NONE) {
      storedBySlice.remove(slice);
      records.stream()
          .filter(record -> isIn(slice, record))
          .forEach(record -> storedInGroup.clear((int) record.offset()));
    }
    return new Tenure(slice);
  }
}
