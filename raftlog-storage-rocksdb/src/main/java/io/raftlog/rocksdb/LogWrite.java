package io.raftlog.rocksdb;

import io.raftlog.rocksdb.index.Batch;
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
  /** Estimate for the keys of an entry and its value in {@code offsets}, in bytes. */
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

  /** A large checkpoint gets its own file, which can be deleted as soon as RocksDB has flushed. */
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
