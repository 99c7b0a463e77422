package io.raftlog.rocksdb.internal.index;

import org.rocksdb.ColumnFamilyHandle;

/**
 * A column family of the open database.
 *
 * @param code its code in the records of the write-ahead log, see {@link Layout#FAMILIES}
 * @param handle RocksDB's handle
 */
public record Family(byte code, ColumnFamilyHandle handle) {}
