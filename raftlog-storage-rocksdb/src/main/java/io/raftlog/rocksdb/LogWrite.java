package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.index.Batch;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * A write of one log, queued for the writer thread.
 *
 * @param log the log
 * @param write the entries and metadata to store
 * @param change the changes to the log's keys
 */
record LogWrite(RocksDbLog log, StorageWrite write, LogKeyChange change) implements Task {
  /**
   * The estimated bytes that each entry adds to a batch besides its content: its keys, and its
   * value in the {@code offsets} column family.
   */
  private static final int OVERHEAD_BYTES = 64;

  @Override
  public Object owner() {
    return log;
  }

  @Override
  public long bytes() {
    long bytes = OVERHEAD_BYTES;
    bytes += remaining(write.hardState());
    bytes += remaining(write.checkpoint());
    for (StoredEntry entry : write.entries()) {
      bytes += OVERHEAD_BYTES + entry.bytes().remaining();
    }
    return bytes;
  }

  private static int remaining(@Nullable ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.remaining();
  }

  @Override
  public boolean readsBeforeItWrites() {
    return change.truncates() || change.trims();
  }

  @Override
  public boolean onlyAppends() {
    return !readsBeforeItWrites() && write.checkpoint() == null;
  }

  /**
   * Returns true for a write with a large checkpoint. A file that holds only the checkpoint can be
   * deleted as soon as RocksDB has flushed the checkpoint.
   */
  @Override
  public boolean needsOwnFile() {
    return remaining(write.checkpoint()) >= OWN_FILE_BYTES;
  }

  @Override
  public void addTo(Batch batch) throws RocksDBException {
    log.logWriter().add(batch, write, change);
  }

  @Override
  public void durable() {
    log.trimmedTo(change.trimTo());
    log.logWriter().committed();
    log.listener().onDurable(write.writeId());
  }

  @Override
  public void failed(Throwable cause) {
    log.listener().onFailure(write.writeId(), cause);
  }
}
