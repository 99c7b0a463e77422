/**
 * Stores the key indexes of logs, each in a RocksDB database of its own. Start with {@link
 * io.raftlog.rocksdb.internal.keys.KeyIndexes}. Not exported; depends on index and files.
 */
@NullMarked
package io.raftlog.rocksdb.internal.keys;

import org.jspecify.annotations.NullMarked;
