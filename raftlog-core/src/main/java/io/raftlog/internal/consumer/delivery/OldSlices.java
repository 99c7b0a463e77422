package io.raftlog.internal.consumer.delivery;

import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.replica.tables.GroupMarks;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a group's slices had handled under earlier slice counts, so that a new slice does not repeat
 * those records. Immutable.
 */
final class OldSlices {
  static final OldSlices NONE = new OldSlices(List.of(), 0);

  /** For each earlier slice count, the committed offset of each old slice. */
  private final Map<Integer, long[]> offsetsByCount = new TreeMap<>();

  /** For each earlier slice count, what each old slice had handled beyond its committed offset. */
  private final Map<Integer, @Nullable KeyProgress[]> keysByCount = new TreeMap<>();

  /** Keeps the marks that reach beyond the new slice's committed offset. */
  OldSlices(List<GroupMarks.Progress> marks, long committed) {
    for (GroupMarks.Progress old : marks) {
      if (old.offset() > committed) {
        offsetsByCount.computeIfAbsent(old.count(), long[]::new)[old.index()] = old.offset();
      }
      if (old.keys() != null && old.ahead() > committed) {
        keysByCount.computeIfAbsent(old.count(), KeyProgress[]::new)[old.index()] = old.keys();
      }
    }
  }

  boolean isEmpty() {
    return offsetsByCount.isEmpty() && keysByCount.isEmpty();
  }

  /** See {@link io.raftlog.internal.shared.BatchHistory#omittedOffsets}. */
  Map<Integer, long[]> offsets() {
    return offsetsByCount;
  }

  boolean haveHandled(LogRecord record) {
    if (isEmpty()) {
      return false;
    }
    long hash = WaitingKeys.hashOf(record);
    for (long[] offsets : offsetsByCount.values()) {
      if (record.offset() < offsets[(int) (hash % offsets.length)]) {
        return true;
      }
    }
    for (@Nullable KeyProgress[] slices : keysByCount.values()) {
      KeyProgress keys = slices[(int) (hash % slices.length)];
      if (keys != null && keys.isHandled(hash, record.offset())) {
        return true;
      }
    }
    return false;
  }
}
