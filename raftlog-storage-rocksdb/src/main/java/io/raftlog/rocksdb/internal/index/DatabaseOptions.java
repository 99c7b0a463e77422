package io.raftlog.rocksdb.internal.index;

import io.raftlog.rocksdb.internal.files.StorageSettings;
import io.raftlog.rocksdb.internal.wal.WriteAheadLog;
import io.raftlog.spi.StorageWrite;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksObject;

/**
 * Sets RocksDB's options for locations of entries, offsets and metadata. Locations and offsets have
 * ascending keys, which are written once, read in order, and deleted from the front. Owned by the
 * thread that opens the storage; closed after the database.
 *
 * <p>Such keys make compaction cheap: with one log, every table moves down the levels unchanged.
 * The number of tables in level 0 never stops a write, because that would stop the log. Writes stop
 * only for lack of memory, when all {@value #WRITE_BUFFERS} write buffers of a column family are
 * full and the disk is too slow.
 */
public final class DatabaseOptions implements AutoCloseable {
  /** How many write buffers a column family has, the one that is being filled included. */
  private static final int WRITE_BUFFERS = 4;

  /** The size of a write buffer, in bytes: enough for about 100,000 entries. */
  private static final long WRITE_BUFFER_BYTES = 8L << 20;

  /**
   * With less free disk space than this, in bytes, a flush may fail because the disk is full. The
   * value is the size of one write buffer for each column family, plus the size of the largest
   * checkpoint.
   */
  static final long SPACE_TO_FLUSH = 3 * WRITE_BUFFER_BYTES + StorageWrite.MAX_CHECKPOINT_BYTES;

  /**
   * A memtable with this many range tombstones is flushed, because each one slows every read. Trims
   * and long truncations write them.
   */
  private static final int RANGE_TOMBSTONES = 1000;

  /**
   * The target size of RocksDB's first level, kept small to make compactions cheap. With several
   * logs, each new table overlaps all older ones, so a compaction rewrites the whole first level.
   * With RocksDB's defaults (256 MiB, and 64 MiB per table), that level would be the whole index.
   */
  private static final long FIRST_LEVEL_BYTES = 4L << 20;

  private static final long TABLE_BYTES = 2L << 20;

  /**
   * The block size. It is larger than RocksDB's default, because locations are read sequentially.
   */
  private static final long BLOCK_BYTES = 16L << 10;

  /**
   * Makes RocksDB sync a table incrementally, in steps of this many bytes. Syncing a whole table at
   * the end would delay the syncs of the write-ahead log.
   */
  private static final long BYTES_PER_SYNC = 1L << 20;

  /** The largest size of each of RocksDB's diagnostic files, LOG*, in bytes. */
  private static final long DIAGNOSTICS_BYTES = 4L << 20;

  /** RocksDB begins a new manifest at this size, in bytes; its default is 1 GiB. */
  private static final long MANIFEST_BYTES = 4L << 20;

  /**
   * A checkpoint of this many bytes or more is kept in a blob file. In a table, each compaction
   * would copy it, and each lookup of a key in the same block would read it.
   */
  private static final long BLOB_BYTES = 64L << 10;

  /**
   * The size at which a blob file is full. RocksDB deletes a blob file only when all its
   * checkpoints are superseded, so in a large file one quiet log would keep those of many logs.
   */
  private static final long BLOB_FILE_BYTES = 256L << 10;

  private static final int NEVER = 1 << 30;

  private final List<RocksObject> owned = new ArrayList<>();
  private final DBOptions database;
  private final List<ColumnFamilyDescriptor> families;

  public DatabaseOptions(StorageSettings settings) {
    Cache cache = own(new LRUCache(settings.blockCacheBytes()));
    this.families =
        List.of(
            descriptor(0, metadata(cache)),
            descriptor(1, index(cache)),
            descriptor(2, index(cache)));
    this.database = own(database(settings));
  }

  private static ColumnFamilyDescriptor descriptor(int code, ColumnFamilyOptions options) {
    byte[] name = Layout.FAMILIES.get(code).getBytes(StandardCharsets.US_ASCII);
    return new ColumnFamilyDescriptor(name, options);
  }

  DBOptions database() {
    return database;
  }

  /** The column families with their options, in the order of {@link Layout#FAMILIES}. */
  List<ColumnFamilyDescriptor> families() {
    return families;
  }

  /**
   * Returns the database-wide options. RocksDB's own write-ahead log stays empty, because {@link
   * WriteAheadLog} replaces it. All column families must therefore be flushed atomically, and
   * closing need not wait for a flush.
   *
   * <p>RocksDB's option reuse_manifest_on_open, which its Java API lacks, must stay off. With the
   * option off, opening writes a new manifest and syncs it, so the list of tables is durable before
   * the storage relies on it.
   */
  private static DBOptions database(StorageSettings settings) {
    return new DBOptions()
        .setAtomicFlush(true)
        .setAvoidFlushDuringShutdown(true)
        .setParanoidChecks(true)
        .setMaxBgErrorResumeCount(0)
        .setMaxOpenFiles(settings.maxOpenFiles())
        .setSkipStatsUpdateOnDbOpen(true)
        .setBytesPerSync(BYTES_PER_SYNC)
        .setAllowConcurrentMemtableWrite(false)
        .setEnableWriteThreadAdaptiveYield(false)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(DIAGNOSTICS_BYTES)
        .setMaxManifestFileSize(MANIFEST_BYTES)
        .setKeepLogFileNum(4)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  /**
   * Returns the options for the metadata column family. Compaction starts at two tables instead of
   * the default four, because only a compaction frees the space of replaced checkpoints.
   */
  private ColumnFamilyOptions metadata(Cache cache) {
    return family(cache)
        .setEnableBlobFiles(true)
        .setMinBlobSize(BLOB_BYTES)
        .setBlobFileSize(BLOB_FILE_BYTES)
        .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
        .setLevel0FileNumCompactionTrigger(2);
  }

  private ColumnFamilyOptions index(Cache cache) {
    return family(cache)
        .setMaxBytesForLevelBase(FIRST_LEVEL_BYTES)
        .setTargetFileSizeBase(TABLE_BYTES);
  }

  private ColumnFamilyOptions family(Cache cache) {
    BlockBasedTableConfig table =
        TableFormat.pinned()
            .setBlockCache(cache)
            .setCacheIndexAndFilterBlocks(true)
            .setBlockSize(BLOCK_BYTES);
    return own(
        new ColumnFamilyOptions()
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setMaxWriteBufferNumber(WRITE_BUFFERS)
            .setMemtableMaxRangeDeletions(RANGE_TOMBSTONES)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setLevel0SlowdownWritesTrigger(NEVER)
            .setLevel0StopWritesTrigger(NEVER)
            .setSoftPendingCompactionBytesLimit(0)
            .setHardPendingCompactionBytesLimit(0)
            .setTableFormatConfig(table));
  }

  private <T extends RocksObject> T own(T object) {
    owned.add(object);
    return object;
  }

  @Override
  public void close() {
    for (int i = owned.size() - 1; i >= 0; i--) {
      owned.get(i).close();
    }
  }
}
