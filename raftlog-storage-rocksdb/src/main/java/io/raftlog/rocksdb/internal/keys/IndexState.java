package io.raftlog.rocksdb.internal.keys;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What a key index stores besides its rows. Every write of the index includes it. */
record IndexState(UUID formation, long startOffset, long endOffset, long endChecksum) {
  private static final byte FORMAT = 1;
  private static final int BYTES = 1 + 5 * Long.BYTES;

  /** Returns null if the bytes are missing or have another format. */
  static @Nullable IndexState decode(byte @Nullable [] stored) {
    if (stored == null || stored.length != BYTES || stored[0] != FORMAT) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(stored).position(1);
    UUID formation = new UUID(in.getLong(), in.getLong());
    return new IndexState(formation, in.getLong(), in.getLong(), in.getLong());
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .put(FORMAT)
        .putLong(formation.getMostSignificantBits())
        .putLong(formation.getLeastSignificantBits())
        .putLong(startOffset)
        .putLong(endOffset)
        .putLong(endChecksum)
        .array();
  }

  IndexState endingAt(long offset, long checksum) {
    return new IndexState(formation, startOffset, offset, checksum);
  }

  IndexState startingAt(long offset) {
    return new IndexState(formation, offset, Math.max(endOffset, offset), endChecksum);
  }
}
