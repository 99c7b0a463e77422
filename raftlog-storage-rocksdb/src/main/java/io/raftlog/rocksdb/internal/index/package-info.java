/**
 * Stores the locations of entries and the metadata in RocksDB. Start with {@link
 * io.raftlog.rocksdb.internal.index.Database}; {@link io.raftlog.rocksdb.internal.index.Layout}
 * documents the keys. Not exported; depends on wal and files.
 */
@NullMarked
package io.raftlog.rocksdb.internal.index;

import org.jspecify.annotations.NullMarked;
