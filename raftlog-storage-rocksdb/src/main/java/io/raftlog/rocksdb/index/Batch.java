package io.raftlog.rocksdb.index;

import io.raftlog.rocksdb.wal.EntryLocation;
import io.raftlog.rocksdb.wal.WalFile;
import io.raftlog.rocksdb.wal.WalRecord;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Collects changes that are written together: as a batch for RocksDB, and as one record for the
 * write-ahead log. The batch is filled, committed, cleared and used again. Owned by the writer
 * thread.
 *
 * <p>An entry's bytes go into the record only; RocksDB gets their location ({@link EntryLocation}).
 * Keys and locations are passed to RocksDB in direct memory, so that it copies them only once.
 */
public final class Batch implements AutoCloseable {
  /** Above this size, in bytes, RocksDB's batch is freed after use instead of reused. */
  private static final int KEEP_MAX_BYTES = 8 << 20;

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final ByteBuffer key = ByteBuffer.allocateDirect(Layout.KEY_BYTES);
  private final ByteBuffer location = ByteBuffer.allocateDirect(EntryLocation.BYTES);
  private final ByteBuffer extent = ByteBuffer.allocateDirect(Layout.EXTENT_BYTES);
  private final WalRecord record = new WalRecord();
  private long file;
  private long payload;
  private WriteBatch batch = new WriteBatch();

  /**
   * Sets where the record will be written. Called before anything is added.
   *
   * @param fileNumber the number of the write-ahead log's file
   * @param position where the record begins in that file
   */
  public void begin(long fileNumber, long position) {
    file = fileNumber;
    payload = position + WalFile.RECORD_HEADER_BYTES;
  }

  /** The changes for RocksDB. */
  public WriteBatch batch() {
    return batch;
  }

  /** The same changes for the write-ahead log. */
  public WalRecord record() {
    return record;
  }

  public boolean isEmpty() {
    return record.length() == 0;
  }

  /** Adds an entry: its bytes to the record, and their location to RocksDB's batch. */
  public void putEntry(Family entries, int logNumber, long index, ByteBuffer bytes)
      throws RocksDBException {
    key.clear();
    key.putInt(logNumber).putLong(index).flip();
    int at = record.add(WalRecord.ENTRY, entries.code(), key, bytes);
    location.clear();
    EntryLocation.of(file, payload + at, bytes).encode(location);
    batch.put(entries.handle(), key, location.flip());
  }

  /** Adds the key that maps an entry's first offset to its index and record count. */
  public void putExtent(
      Family offsets, int logNumber, long firstOffset, long index, int recordCount)
      throws RocksDBException {
    key.clear();
    key.putInt(logNumber).putLong(firstOffset).flip();
    extent.clear();
    extent.putLong(index).putInt(recordCount).flip();
    record.add(WalRecord.PUT, offsets.code(), key, extent);
    batch.put(offsets.handle(), key, extent);
  }

  /** The buffer's own array if it holds exactly the value, else a copy of the value. */
  private static byte[] exactArray(ByteBuffer value) {
    if (value.hasArray()
        && value.arrayOffset() == 0
        && value.position() == 0
        && value.remaining() == value.array().length) {
      return value.array();
    }
    byte[] bytes = new byte[value.remaining()];
    value.duplicate().get(bytes);
    return bytes;
  }

  public void put(Family family, byte[] metadataKey, ByteBuffer value) throws RocksDBException {
    record.add(WalRecord.PUT, family.code(), ByteBuffer.wrap(metadataKey), value);
    batch.put(family.handle(), metadataKey, exactArray(value));
  }

  public void put(Family family, byte[] metadataKey, byte[] value) throws RocksDBException {
    put(family, metadataKey, ByteBuffer.wrap(value));
  }

  public void delete(Family family, byte[] deletedKey) throws RocksDBException {
    record.add(WalRecord.DELETE, family.code(), ByteBuffer.wrap(deletedKey), NOTHING);
    batch.delete(family.handle(), deletedKey);
  }

  /** Deletes the keys with numbers from {@code from}, inclusive, to {@code to}, exclusive. */
  public void deleteRange(Family family, int logNumber, long from, long to)
      throws RocksDBException {
    if (from < to) {
      byte[] first = Layout.key(logNumber, from);
      byte[] end = Layout.key(logNumber, to);
      ByteBuffer wrapped = ByteBuffer.wrap(end);
      record.add(WalRecord.DELETE_RANGE, family.code(), ByteBuffer.wrap(first), wrapped);
      batch.deleteRange(family.handle(), first, end);
    }
  }

  /** Empties the batch for the next use. */
  public void clear() {
    record.clear();
    if (batch.getDataSize() > KEEP_MAX_BYTES) {
      batch.close();
      batch = new WriteBatch();
    } else {
      batch.clear();
    }
  }

  @Override
  public void close() {
    batch.close();
  }
}
