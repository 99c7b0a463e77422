package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.index.Batch;
import io.raftlog.rocksdb.internal.wal.DurableMark;
import java.io.IOException;
import org.rocksdb.RocksDBException;

/**
 * Writes batches of changes to the disk and syncs them, on behalf of {@link BatchWriter}. Called by
 * the writer thread only.
 */
interface Committer {
  /**
   * Takes the directory's lock again, and throws if the directory is no longer this storage's.
   * Called periodically while nothing is written. An exception is fatal.
   */
  void checkLock() throws IOException;

  /**
   * Checks the directory's lock, and prepares an empty batch to be filled. An exception is fatal,
   * as in {@link #commit}.
   *
   * @param first the first task of the batch
   */
  void begin(Batch batch, Task first) throws IOException, RocksDBException;

  /**
   * Writes a batch and syncs it. After an exception it is unknown what is on the disk, so this must
   * not be called again.
   */
  void commit(Batch batch) throws IOException, RocksDBException;

  /** Whether the {@link DurableMark} has changed since it was last synced. */
  boolean isMarkDirty();

  /**
   * Syncs the {@link DurableMark}, and writes to RocksDB any keys that earlier commits have
   * buffered on the heap. Called when nothing has been written for a while, and when the writer
   * thread ends.
   */
  void syncMark() throws IOException, RocksDBException;
}
