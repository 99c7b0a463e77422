/**
 * Stores a node's logs on a local disk: their entries in a write-ahead log, and the locations of
 * the entries and the metadata in RocksDB.
 *
 * <p>Start at {@link io.raftlog.rocksdb.RocksDbStorage}, which is all that applications use. To
 * follow a write, begin with {@code BatchWriter}; to follow a read, with {@code RocksDbLog}. {@code
 * Layout} documents RocksDB's keys and values, and {@code WalRecovery} when a node starts, or
 * refuses to start, after a crash. Applications, the command line and the Spring Boot starter
 * depend on this package; raftlog-core does not.
 *
 * <ul>
 *   <li>Opening and checking the directory: {@code OpenStorage}, {@code StorageDirectory}, {@code
 *       DirectoryLock}, {@code HeldDirectory}, {@code DirectoryIdentity}, {@code ManifestCheck}.
 *   <li>A write: {@code LogShape} and {@code LogWriter} find out which keys change, {@code
 *       BatchWriter} makes batches of writes, {@code LoggedCommits} makes them durable.
 *   <li>The write-ahead log, which holds the entries: {@code WriteAheadLog} and every {@code Wal…},
 *       with {@code BlockWriter} and {@code DurableMark}.
 *   <li>A read: {@code EntryLocation} is the location of an entry in those files, {@code
 *       EntryReader} reads it.
 *   <li>RocksDB, which holds the locations: {@code Database}, {@code DatabaseOptions}, {@code
 *       Layout}.
 *   <li>Deleting files: {@code UsedFiles} finds the files that are needed, {@code SpaceReclaimer}
 *       deletes the others.
 *   <li>The key indexes of event logs: {@code KeyIndexes}, {@code KeyDatabase}.
 *   <li>Waiting for file descriptors: {@code FileDescriptors}.
 * </ul>
 */
@NullMarked
package io.raftlog.rocksdb;

import org.jspecify.annotations.NullMarked;
