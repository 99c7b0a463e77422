package io.raftlog.internal.support;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Assigns records to the slices of a consumer group, as a Kafka partitioner assigns them to
 * partitions. The committed offsets stored in logs depend on this assignment, so it must never
 * change.
 */
public final class Slicing {
  private Slicing() {}

  public static int sliceOf(@Nullable ByteBuffer key, long offset, int slices) {
    return (int) (hashOf(key, offset) % slices);
  }

  /**
   * Returns a record's hash, whose remainder after division by the slice count is the record's
   * slice. Advances the position of {@code key}.
   */
  public static long hashOf(@Nullable ByteBuffer key, long offset) {
    if (key == null) {
      return offset;
    }
    CRC32C crc = new CRC32C();
    crc.update(key);
    // Mix the bits, because a CRC is linear: without mixing, the keys "a" to "z" reach only 2 of 4
    // slices.
    return (crc.getValue() * 0x9E3779B97F4A7C15L) >>> 32;
  }
}
