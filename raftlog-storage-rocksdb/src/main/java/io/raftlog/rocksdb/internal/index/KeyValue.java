package io.raftlog.rocksdb.internal.index;

import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** A key and its value, kept on the heap until they are written to RocksDB. */
@SuppressWarnings("ArrayRecordComponent") // RocksDB needs arrays, and instances are never compared
public record KeyValue(Family family, byte[] key, byte[] value) {
  void addTo(WriteBatch batch) throws RocksDBException {
    batch.put(family.handle(), key, value);
  }
}
