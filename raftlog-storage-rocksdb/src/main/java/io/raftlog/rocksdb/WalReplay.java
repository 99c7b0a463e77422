package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.wal.EntryLocation;
import io.raftlog.rocksdb.internal.wal.WalRecord;
import io.raftlog.rocksdb.internal.wal.WalRecovery;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Replays unflushed write-ahead log records into RocksDB. Owned by the thread that opens the
 * storage, or by the writer thread.
 */
final class WalReplay implements WalRecovery.Replay, WalRecord.Operations, AutoCloseable {
  /**
   * A RocksDB batch is written once it holds this many payload bytes. The exact value does not
   * matter, as long as a batch spans many records.
   */
  private static final int BATCH_BYTES = 1 << 20;

  private final Database database;
  private final WriteBatch batch = new WriteBatch();
  private long lastRecord;
  private int bytes;

  /**
   * The file that holds the payload being decoded; {@code start} is the payload's position in it.
   */
  private long file;

  private long start;

  WalReplay(Database database) {
    this.database = database;
  }

  @Override
  public void accept(long number, long fileNumber, long position, ByteBuffer payload)
      throws IOException, RocksDBException {
    bytes += payload.remaining();
    file = fileNumber;
    start = position;
    WalRecord.decode(payload, this);
    lastRecord = number;
    if (bytes >= BATCH_BYTES) {
      write();
    }
  }

  @Override
  public void put(byte family, ByteBuffer key, ByteBuffer value) throws RocksDBException {
    batch.put(database.family(family).handle(), array(key), array(value));
  }

  @Override
  public void entry(byte family, ByteBuffer key, ByteBuffer value, int at) throws RocksDBException {
    ByteBuffer location = ByteBuffer.allocate(EntryLocation.BYTES);
    EntryLocation.of(file, start + at, value).encode(location);
    batch.put(database.family(family).handle(), array(key), location.array());
  }

  @Override
  public void delete(byte family, ByteBuffer key) throws RocksDBException {
    batch.delete(database.family(family).handle(), array(key));
  }

  @Override
  public void deleteRange(byte family, ByteBuffer from, ByteBuffer to) throws RocksDBException {
    batch.deleteRange(database.family(family).handle(), array(from), array(to));
  }

  private static byte[] array(ByteBuffer bytes) {
    byte[] array = new byte[bytes.remaining()];
    bytes.get(array);
    return array;
  }

  @Override
  public void finish() throws IOException, RocksDBException {
    if (bytes > 0) {
      write();
    }
  }

  private void write() throws IOException, RocksDBException {
    database.apply(batch, lastRecord);
    batch.clear();
    bytes = 0;
  }

  @Override
  public void close() {
    batch.close();
  }
}
