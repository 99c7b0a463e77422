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
  private final SortedMap<Integer, Long> cursors;
  private final long[] firstOffsets;

  /**
   * Creates a filter.
   *
   * @param slices the slice count of the consumer group
   * @param cursors the first wanted offset of each wanted slice
   */
  public SliceFilter(int slices, Map<Integer, Long> cursors) {
    this.cursors = Collections.unmodifiableSortedMap(new TreeMap<>(cursors));
    if (slices > ConsumeOptions.MAX_SLICES
        || cursors.isEmpty()
        || this.cursors.firstKey() < 0
        || this.cursors.lastKey() >= slices) {
      throw new IllegalArgumentException(
          "a read must select at least one of its %s slices and no other slice; the maximum slice count is %s"
              .formatted(slices, ConsumeOptions.MAX_SLICES));
    }
    this.firstOffsets = new long[slices];
    Arrays.fill(firstOffsets, Long.MAX_VALUE);
    cursors.forEach((slice, offset) -> firstOffsets[slice] = offset);
  }

  public int slices() {
    return firstOffsets.length;
  }

  public SortedMap<Integer, Long> cursors() {
    return cursors;
  }

  /** Tests a record by its {@linkplain Slicing#hashOf hash}. */
  public boolean accepts(long hash, long offset) {
    return offset >= firstOffsets[(int) (hash % firstOffsets.length)];
  }
}
