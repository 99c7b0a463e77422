package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.index.Batch;
import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.index.Family;
import io.raftlog.rocksdb.internal.index.Layout;
import io.raftlog.rocksdb.internal.index.Trim;
import java.util.concurrent.CompletableFuture;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * A task that deletes a log. The deletion is a single write-ahead log record, so a crash leaves the
 * log either intact or completely deleted. The writer thread runs the task, and the caller waits
 * for it.
 *
 * <p>Deleted entry locations can reappear in RocksDB (see {@link UsedFiles}). To keep such
 * locations from being used, the log's number is never reused, and its first index is set beyond
 * all entries.
 */
record LogDeletion(Database database, String logId, int number, CompletableFuture<Void> done)
    implements Task {
  /**
   * Describes the deletion as a trim of the whole log, so that the {@link SpaceReclaimer} frees the
   * log's disk space.
   */
  Trim asTrim() {
    return new Trim(number, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  @Override
  public Object owner() {
    return this;
  }

  @Override
  public long bytes() {
    return 0;
  }

  @Override
  public boolean readsBeforeItWrites() {
    return true;
  }

  @Override
  public void addTo(Batch batch) throws RocksDBException {
    Family metadata = database.metadata();
    try (RocksIterator keys = database.iterator(metadata)) {
      keys.seek(Layout.u32(number));
      for (; keys.isValid() && Layout.logNumberOf(keys.key()) == number; keys.next()) {
        batch.delete(metadata, keys.key());
      }
      keys.status();
    }
    batch.deleteRange(database.entries(), number, 0, Long.MAX_VALUE);
    batch.deleteRange(database.offsets(), number, 0, Long.MAX_VALUE);
    batch.put(
        metadata, Layout.metadataKey(number, Layout.KIND_FIRST_INDEX), Layout.u64(Long.MAX_VALUE));
    batch.delete(metadata, Layout.logKey(logId));
    if (number > LogRegistry.numberOf(database, LogRegistry.DELETED).orElse(Layout.NODE)) {
      batch.put(metadata, Layout.logKey(LogRegistry.DELETED), Layout.u32(number));
    }
  }

  @Override
  public void durable() {
    database.locationCache().invalidate(number, 0, Long.MAX_VALUE);
    done.complete(null);
  }

  @Override
  public void failed(Throwable cause) {
    done.completeExceptionally(cause);
  }
}
