/**
 * Stores the locations of entries and the metadata in RocksDB. Start with {@link
 * io.raftlog.rocksdb.index.Database}; {@link io.raftlog.rocksdb.index.Layout} documents the keys.
 * Not exported; depends on wal and files.
 */
@NullMarked
package io.raftlog.rocksdb.index;

import org.jspecify.annotations.NullMarked;
