package io.raftlog.internal.handles;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A member's key index, as {@link IndexedReads} uses it. Any thread may call the methods. */
public interface KeyOffsets {
  /** The ascending offsets of all records with some keys, up to {@code nextOffset}, exclusive. */
  @SuppressWarnings("ArrayRecordComponent") // Pages are never compared.
  record Page(long[] offsets, long nextOffset) {}

  /** Whether the index has reached an offset, and is responding. */
  boolean covers(long offset);

  /**
   * Finds the first records with some keys from an offset on, including replayed dead letters. Does
   * not wait for an index that is behind. The result is empty if the index cannot tell.
   */
  CompletableFuture<Optional<Page>> find(List<ByteBuffer> keys, long fromOffset, int maxRecords);

  /** Rebuilds the index, because it has named a record of another key. */
  void onWrongRow(long offset);
}
