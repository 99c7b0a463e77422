package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.index.Batch;
import org.rocksdb.RocksDBException;

/** A change that is queued for the writer thread, which calls every method. */
interface Task {
  /** The minimum size, in bytes, at which a separate file for a task is worth the extra syncs. */
  int OWN_FILE_BYTES = 2 << 20;

  /**
   * Returns the object by which tasks are grouped, such as the log that is written. If a batch has
   * several tasks of the same owner, {@link #durable} is called only for the last of them.
   */
  Object owner();

  /** The approximate number of bytes that the task adds to a batch. */
  long bytes();

  /**
   * Whether all earlier tasks must be committed first, because this one reads the database to find
   * out what to write.
   */
  boolean readsBeforeItWrites();

  /**
   * Whether the task needs a write-ahead log file to itself, because its data becomes obsolete much
   * sooner or later than the entries written around it. Disk space is freed only by deleting whole
   * files.
   */
  default boolean needsOwnFile() {
    return false;
  }

  /** Whether the task only appends entries to a log and replaces that log's hard state. */
  default boolean onlyAppends() {
    return false;
  }

  /** Adds the change to a batch. After an exception the batch is not written. */
  void addTo(Batch batch) throws RocksDBException;

  /** Called when this task and all earlier ones of the owner are durable. */
  void durable();

  /** Called when this task has failed; {@link #durable} will not be called for it. */
  void failed(Throwable cause);
}
