package io.raftlog.rocksdb.internal.keys;

import io.raftlog.rocksdb.internal.files.StorageSettings;
import io.raftlog.rocksdb.internal.index.TableFormat;
import io.raftlog.spi.KeyIndex;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.WriteOptions;

/**
 * Holds the RocksDB options and the block cache that all key indexes of a storage share. Immutable;
 * closed after the last database.
 */
final class KeyOptions implements AutoCloseable {
  /** Larger than any write buffer gets, because {@link KeyIndexes} decides when to flush. */
  private static final long WRITE_BUFFER_BYTES = 32L << 20;

  /** A write buffer grows in steps of this size, so that a small index needs little memory. */
  private static final long ARENA_BYTES = 64L << 10;

  /** The size of a write buffer's Bloom filter, relative to the buffer: about 10 bits per row. */
  private static final double BUFFER_FILTER_RATIO = 0.01;

  private static final long TABLE_BYTES = 16L << 20;
  private static final long FIRST_LEVEL_BYTES = 32L << 20;

  /** The maximum size of a manifest and of a diagnostic file, and the size of a sync step. */
  private static final long SMALL_FILE_BYTES = 1L << 20;

  final WriteOptions withoutWal = new WriteOptions().setDisableWAL(true);

  /** For iterators that stay within the label that they seek, and may use the Bloom filters. */
  final ReadOptions oneLabel = new ReadOptions().setPrefixSameAsStart(true);

  final ReadOptions allLabels = new ReadOptions().setTotalOrderSeek(true).setFillCache(false);
  final FlushOptions startFlush =
      new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true);
  final FlushOptions awaitFlush = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);
  final Options database;

  private final BloomFilter filter = new BloomFilter(10);
  private final Cache cache;

  KeyOptions(StorageSettings settings) {
    cache = new LRUCache(settings.blockCacheBytes());
    // The filters cover whole labels, because most lookups are for the new id of an existing key.
    // Filters and block indexes are partitioned, so that a cache miss reads only a few KiB.
    BlockBasedTableConfig table =
        TableFormat.pinned()
            .setBlockCache(cache)
            .setCacheIndexAndFilterBlocks(true)
            .setFilterPolicy(filter)
            .setWholeKeyFiltering(false)
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true);
    database =
        new Options()
            .setCreateIfMissing(true)
            .setParanoidChecks(true)
            .setMaxBgErrorResumeCount(0)
            .setAvoidFlushDuringShutdown(true)
            .setMaxOpenFiles(settings.maxOpenFiles())
            .setMaxFileOpeningThreads(1)
            .setSkipStatsUpdateOnDbOpen(true)
            .setBytesPerSync(SMALL_FILE_BYTES)
            .setAllowFAllocate(false)
            .setAllowConcurrentMemtableWrite(false)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setMaxLogFileSize(SMALL_FILE_BYTES)
            .setMaxManifestFileSize(SMALL_FILE_BYTES)
            .setKeepLogFileNum(2)
            .setStatsDumpPeriodSec(0)
            .setStatsPersistPeriodSec(0)
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setArenaBlockSize(ARENA_BYTES)
            .setMemtablePrefixBloomSizeRatio(BUFFER_FILTER_RATIO)
            .setTargetFileSizeBase(TABLE_BYTES)
            .setMaxBytesForLevelBase(FIRST_LEVEL_BYTES)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .useFixedLengthPrefixExtractor(KeyIndex.LABEL_BYTES)
            .setTableFormatConfig(table);
  }

  @Override
  public void close() {
    try (cache;
        filter;
        database;
        withoutWal;
        oneLabel;
        allLabels;
        startFlush;
        awaitFlush) {
      // Closed in reverse order.
    }
  }
}
