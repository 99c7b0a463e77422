package io.raftlog.internal.consumer.keys;

import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.replica.tables.GroupMarks;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a group's slices had handled under earlier slice counts, so that a new slice does not repeat
 * those records. Immutable.
 */
public final class OldSlices {
  public static final OldSlices NONE = new OldSlices(List.of(), 0);

  /** For each earlier slice count, the committed offset of each old slice. */
  private final Map<Integer, long[]> offsetsByCount = new TreeMap<>();

  /** For each earlier slice count, what each old slice had handled beyond its committed offset. */
  private final Map<Integer, @Nullable KeyProgress[]> keysByCount = new TreeMap<>();

  /** Keeps the marks that reach beyond the new slice's committed offset. */
  public OldSlices(List<GroupMarks.Progress> marks, long committed) {
    for (GroupMarks.Progress old : marks) {
      if (old.offset() > committed) {
        offsetsByCount.computeIfAbsent(old.count(), long[]::new)[old.index()] = old.offset();
      }
      if (old.keys() != null && old.ahead() > committed) {
        keysByCount.computeIfAbsent(old.count(), KeyProgress[]::new)[old.index()] = old.keys();
      }
    }
  }

  public boolean isEmpty() {
    return offsetsByCount.isEmpty() && keysByCount.isEmpty();
  }

  /** See {@link io.raftlog.internal.shared.BatchHistory#omittedOffsets}. */
  public Map<Integer, long[]> offsets() {
    return offsetsByCount;
  }

  /**
   * Returns the waiting keys that a new slice takes over, and the offset that all old slices with
   * its records had reached. The slice can then continue there, instead of first scanning the log
   * from its oldest waiting record. Returns null if that offset is not beyond {@code committed}.
   *
   * @param maxKeys the number of keys that may wait in the new slice
   */
  public @Nullable KeyProgress progressOf(int index, int count, long committed, int maxKeys) {
    return keysByCount.keySet().stream()
        .map(oldCount -> progressOf(index, count, committed, maxKeys, oldCount))
        .filter(progress -> progress.ahead() > committed)
        .max(Comparator.comparingLong(KeyProgress::ahead))
        .orElse(null);
  }

  private KeyProgress progressOf(int index, int count, long committed, int maxKeys, int oldCount) {
    long[] offsets = offsetsByCount.getOrDefault(oldCount, new long[oldCount]);
    @Nullable KeyProgress[] progress = Objects.requireNonNull(keysByCount.get(oldCount));
    // Two slices share records only if their indexes are congruent modulo this divisor.
    int divisor = BigInteger.valueOf(count).gcd(BigInteger.valueOf(oldCount)).intValue();
    long ahead = Long.MAX_VALUE;
    List<KeyProgress.Key> keys = new ArrayList<>();
    for (int old = index % divisor; old < oldCount; old += divisor) {
      KeyProgress waiting = progress[old];
      ahead = Math.min(ahead, Math.max(offsets[old], waiting == null ? 0 : waiting.ahead()));
      if (waiting != null) {
        waiting.from(Math.max(committed, offsets[old])).keys().stream()
            .filter(key -> key.hash() % count == index)
            .forEach(key -> keys.add(new KeyProgress.Key(key.hash(), key.first(), key.last(), 0)));
      }
    }
    if (keys.size() > maxKeys) {
      keys.sort(Comparator.comparingLong(KeyProgress.Key::first));
      ahead = Math.min(ahead, keys.get(maxKeys).first());
    }
    return new KeyProgress(0, ahead, committed, 0, keys).from(committed);
  }

  public boolean haveHandled(LogRecord record) {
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
