package io.raftlog.rocksdb;

import io.raftlog.rocksdb.index.Batch;
import io.raftlog.rocksdb.wal.DurableMark;
import java.io.IOException;
import org.rocksdb.RocksDBException;

/** Makes batches durable. Called by the writer thread only. */
interface Committer {
  /**
   * Prepares an empty batch to be filled. An exception is as final as one of {@link #commit}.
   *
   * @param inOwnFile whether no other batch may be in the same file
   */
  void begin(Batch batch, boolean inOwnFile) throws IOException, RocksDBException;

  /**
   * Writes a batch and syncs it. After an exception it is unknown what is on the disk, so this must
   * not be called again.
   */
  void commit(Batch batch) throws IOException, RocksDBException;

  /** Whether {@link #syncMark} has something to do. */
  boolean isMarkDirty();

  /**
   * Syncs the {@link DurableMark}. Called when nothing has been written for a while, and at the
   * end.
   */
  void syncMark() throws IOException;
}
