package io.raftlog.internal.support;

import io.raftlog.ConsumeOptions;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Selects the records that belong to certain slices of a consumer group, with a separate start
 * offset for each slice. A slice is a subset of the log's records, chosen by key, like a partition.
 * Immutable.
 */
public final class SliceFilter {
  /** The first offset of a slice that is not wanted. */
  public static final long UNWANTED = Long.MAX_VALUE;

  private final long[] firstOffsets;

  /**
   * Creates a filter.
   *
   * @param slices the slice count of the consumer group
   * @param cursors the first wanted offset of each wanted slice
   */
  public SliceFilter(int slices, Map<Integer, Long> cursors) {
    if (slices > ConsumeOptions.MAX_SLICES
        || cursors.isEmpty()
        || Collections.min(cursors.keySet()) < 0
        || Collections.max(cursors.keySet()) >= slices) {
      throw new IllegalArgumentException(
          "a read must select at least one of its %s slices and no other slice; the maximum slice count is %s"
              .formatted(slices, ConsumeOptions.MAX_SLICES));
    }
    this.firstOffsets = new long[slices];
    Arrays.fill(firstOffsets, UNWANTED);
    cursors.forEach((slice, offset) -> firstOffsets[slice] = offset);
  }

  /**
   * Creates a filter from the first wanted offset of each slice, or {@link #UNWANTED}. The caller
   * must not change the array afterwards.
   */
  public SliceFilter(long[] firstOffsets) {
    this.firstOffsets = firstOffsets;
  }

  public int slices() {
    return firstOffsets.length;
  }

  /** Returns the first wanted offset of each wanted slice. */
  public SortedMap<Integer, Long> cursors() {
    SortedMap<Integer, Long> cursors = new TreeMap<>();
    for (int slice = 0; slice < firstOffsets.length; slice++) {
      if (firstOffsets[slice] != UNWANTED) {
        cursors.put(slice, firstOffsets[slice]);
      }
    }
    return cursors;
  }

  /** Tests a record by its {@linkplain Slicing#hashOf hash}. */
  public boolean accepts(long hash, long offset) {
    return offset >= firstOffsets[(int) (hash % firstOffsets.length)];
  }
}
