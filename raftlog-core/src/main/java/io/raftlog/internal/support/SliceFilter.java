package io.raftlog.internal.support;

import io.raftlog.ConsumeOptions;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Selects the records that belong to certain slices of a consumer group, with a separate start
 * offset for each slice. A slice is a subset of the log's records, chosen by key, like a partition.
 * A filter can also select the records of one key, by their hash. Immutable.
 */
public final class SliceFilter {
  /** The first offset of a slice that is not wanted. */
  public static final long UNWANTED = Long.MAX_VALUE;

  /** The maximum number of {@link #keys}. */
  public static final int MAX_KEYS = 64;

  private static final long ANY_KEY = -1;

  private final long[] firstOffsets;
  private final long keyHash;
  private final List<ByteBuffer> keys;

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
    this.keyHash = ANY_KEY;
    this.keys = List.of();
    Arrays.fill(firstOffsets, UNWANTED);
    cursors.forEach((slice, offset) -> firstOffsets[slice] = offset);
  }

  /**
   * Creates a filter from the first wanted offset of each slice, or {@link #UNWANTED}. The caller
   * must not change the array afterwards.
   */
  public SliceFilter(long[] firstOffsets) {
    this(firstOffsets, ANY_KEY, List.of());
  }

  private SliceFilter(long[] firstOffsets, long keyHash, List<ByteBuffer> keys) {
    this.firstOffsets = firstOffsets;
    this.keyHash = keyHash;
    this.keys = keys;
  }

  /**
   * Creates a filter for the records whose {@linkplain Slicing#hashOf hash} is a key's. It may
   * accept other records too, so the reader must compare the keys.
   */
  public static SliceFilter ofKey(long keyHash) {
    return new SliceFilter(new long[1], keyHash, List.of());
  }

  /** Returns a copy with {@link #keys}, whose buffers must not change afterwards. */
  public SliceFilter withKeys(List<ByteBuffer> newKeys) {
    if (newKeys.size() > MAX_KEYS) {
      throw new IllegalArgumentException(
          "a read may name at most %s keys, but named %s".formatted(MAX_KEYS, newKeys.size()));
    }
    return new SliceFilter(firstOffsets, keyHash, newKeys.stream().distinct().toList());
  }

  /**
   * The only keys that the reader needs, or an empty list if it needs all accepted records. A
   * member with a key index may then return just the records of these keys, whatever their slices'
   * first offsets. A scan ignores the keys.
   */
  public List<ByteBuffer> keys() {
    return keys;
  }

  public OptionalLong keyHash() {
    return keyHash == ANY_KEY ? OptionalLong.empty() : OptionalLong.of(keyHash);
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

  /** Returns the filter with which a reader continues at an offset. */
  public SliceFilter from(long offset) {
    return new SliceFilter(
        Arrays.stream(firstOffsets).map(first -> Math.max(first, offset)).toArray(), keyHash, keys);
  }

  /** Tests a record by its {@linkplain Slicing#hashOf hash}. */
  public boolean accepts(long hash, long offset) {
    return keyHash == ANY_KEY
        ? offset >= firstOffsets[(int) (hash % firstOffsets.length)]
        : hash == keyHash;
  }
}
