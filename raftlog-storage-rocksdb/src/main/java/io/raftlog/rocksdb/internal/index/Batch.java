package io.raftlog.rocksdb.internal.index;

import io.raftlog.rocksdb.internal.wal.EntryLocation;
import io.raftlog.rocksdb.internal.wal.WalFile;
import io.raftlog.rocksdb.internal.wal.WalRecord;
import io.raftlog.spi.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Collects changes that are written together: as a batch for RocksDB, and as one record for the
 * write-ahead log. The batch is filled, committed, cleared and used again. Owned by the writer
 * thread.
 *
 * <p>An entry's bytes go into the record only; RocksDB gets their location ({@link EntryLocation}).
 */
public final class Batch implements AutoCloseable {
  /** Above this size, in bytes, RocksDB's batch is freed after use instead of reused. */
  private static final int MAX_REUSED_BATCH_BYTES = 8 << 20;

  private static final ByteBuffer EMPTY_VALUE = ByteBuffer.allocate(0);

  /** The added keys that {@link #batch} does not contain yet. */
  private final List<KeyValue> puts = new ArrayList<>();

  private boolean onlyAppends = true;
  private final WalRecord record = new WalRecord();
  private long file;
  private long payloadPosition;
  private WriteBatch batch = new WriteBatch();

  /**
   * Sets where the record will be written. Called before anything is added.
   *
   * @param fileNumber the number of the write-ahead log's file
   * @param position where the record begins in that file
   */
  public void begin(long fileNumber, long position) {
    file = fileNumber;
    payloadPosition = position + WalFile.RECORD_HEADER_BYTES;
  }

  /** Returns the changes of this batch as a RocksDB write batch. */
  public WriteBatch batch() {
    onlyAppends = false;
    try {
      for (KeyValue put : puts) {
        put.addTo(batch);
      }
    } catch (RocksDBException e) {
      throw new StorageException("cannot add a key to a RocksDB batch: " + e.getMessage(), e);
    }
    puts.clear();
    return batch;
  }

  /**
   * Whether the batch only appends entries and updates hard states, so that it may be passed to
   * {@link Database#defer}.
   */
  public boolean onlyAppends() {
    return onlyAppends;
  }

  /**
   * Records that the batch contains a change other than appended entries and updated hard states.
   */
  public void markOtherChange() {
    onlyAppends = false;
  }

  List<KeyValue> puts() {
    return puts;
  }

  /** Returns the write-ahead log record that contains all changes of this batch. */
  public WalRecord record() {
    return record;
  }

  public boolean isEmpty() {
    return record.length() == 0;
  }

  /** Adds an entry: its bytes to the record, and their location to RocksDB's batch. */
  public void putEntry(Family entries, int logNumber, long index, ByteBuffer bytes)
      throws RocksDBException {
    byte[] key = Layout.key(logNumber, index);
    int at = record.add(WalRecord.ENTRY, entries.code(), ByteBuffer.wrap(key), bytes);
    ByteBuffer location = ByteBuffer.allocate(EntryLocation.BYTES);
    EntryLocation.of(file, payloadPosition + at, bytes).encode(location);
    puts.add(new KeyValue(entries, key, location.array()));
  }

  /** Adds the key that maps an entry's first offset to its index and record count. */
  public void putExtent(
      Family offsets, int logNumber, long firstOffset, long index, int recordCount)
      throws RocksDBException {
    ByteBuffer extent = ByteBuffer.allocate(Layout.EXTENT_BYTES).putLong(index).putInt(recordCount);
    put(offsets, Layout.key(logNumber, firstOffset), extent.flip());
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

  /** Adds a key. The value must not change until it has been written to RocksDB. */
  public void put(Family family, byte[] key, ByteBuffer value) throws RocksDBException {
    record.add(WalRecord.PUT, family.code(), ByteBuffer.wrap(key), value);
    puts.add(new KeyValue(family, key, exactArray(value)));
  }

  public void put(Family family, byte[] key, byte[] value) throws RocksDBException {
    put(family, key, ByteBuffer.wrap(value));
  }

  public void delete(Family family, byte[] deletedKey) throws RocksDBException {
    record.add(WalRecord.DELETE, family.code(), ByteBuffer.wrap(deletedKey), EMPTY_VALUE);
    batch().delete(family.handle(), deletedKey);
  }

  /**
   * Deletes one log's keys from {@code from}, inclusive, to {@code to}, exclusive. The bounds are
   * entry indexes or record offsets, depending on the column family.
   */
  public void deleteRange(Family family, int logNumber, long from, long to)
      throws RocksDBException {
    if (from < to) {
      byte[] first = Layout.key(logNumber, from);
      byte[] end = Layout.key(logNumber, to);
      ByteBuffer wrapped = ByteBuffer.wrap(end);
      record.add(WalRecord.DELETE_RANGE, family.code(), ByteBuffer.wrap(first), wrapped);
      batch().deleteRange(family.handle(), first, end);
    }
  }

  /** Empties the batch for the next use. */
  public void clear() {
    record.clear();
    puts.clear();
    if (onlyAppends) {
      // A batch of only appends never uses RocksDB's WriteBatch, so there is nothing more to clear.
      return;
    }
    onlyAppends = true;
    if (batch.getDataSize() > MAX_REUSED_BATCH_BYTES) {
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
