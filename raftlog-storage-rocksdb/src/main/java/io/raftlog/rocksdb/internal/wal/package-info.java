/**
 * Writes and reads the write-ahead log, which holds the entries. Start with {@link
 * io.raftlog.rocksdb.internal.wal.WriteAheadLog}; {@link
 * io.raftlog.rocksdb.internal.wal.EntryReader} reads entries. Not exported; depends on files.
 */
@NullMarked
package io.raftlog.rocksdb.internal.wal;

import org.jspecify.annotations.NullMarked;
