package io.raftlog.rocksdb.internal.files;

import io.raftlog.rocksdb.RocksDbStorage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * The options that were set with {@link RocksDbStorage.Builder}.
 *
 * @param directory the data directory
 * @param acceptCopiedDirectory whether a copied directory becomes the original
 * @param logFileBytes the size at which a file of the write-ahead log is full
 * @param blockCacheBytes how much memory caches the locations of entries
 * @param maxOpenFiles how many files RocksDB keeps open
 * @param diskReserveBytes the free space below which the disk is full; empty for the default
 * @param diskWarningBytes the free space below which the storage warns; empty for the default
 * @param eraseAfter how long after a trim the current file and all mostly unused files are
 *     rewritten, to erase the trimmed entries from the disk
 */
public record StorageSettings(
    Path directory,
    boolean acceptCopiedDirectory,
    long logFileBytes,
    long blockCacheBytes,
    int maxOpenFiles,
    OptionalLong diskReserveBytes,
    OptionalLong diskWarningBytes,
    Duration eraseAfter) {
  /**
   * The default delay before trimmed entries are erased. It is long because each erasure may
   * rewrite a whole file.
   */
  public static final Duration ERASE_AFTER = Duration.ofHours(1);

  /**
   * The minimum of the default disk reserve, except on small disks. Half of this reserve is enough
   * for the default {@code maxInFlightBytes} plus the largest checkpoint.
   */
  private static final long SMALL_RESERVE_BYTES = 256L << 20;

  private static final long MAX_RESERVE_BYTES = 2L << 30;
  private static final long MAX_WARNING_BYTES = 20L << 30;

  /** Settings with the default thresholds of free space. */
  public StorageSettings(
      Path directory,
      boolean acceptCopiedDirectory,
      long logFileBytes,
      long blockCacheBytes,
      int maxOpenFiles) {
    this(
        directory,
        acceptCopiedDirectory,
        logFileBytes,
        blockCacheBytes,
        maxOpenFiles,
        OptionalLong.empty(),
        OptionalLong.empty(),
        ERASE_AFTER);
  }

  long reserveBytes(long diskBytes) {
    long least = Math.min(diskBytes / 4, SMALL_RESERVE_BYTES);
    return diskReserveBytes.orElse(Math.max(least, Math.min(diskBytes / 20, MAX_RESERVE_BYTES)));
  }

  long warningBytes(long diskBytes) {
    long least = reserveBytes(diskBytes) / 2 * 3;
    return diskWarningBytes.orElse(Math.max(least, Math.min(diskBytes / 10, MAX_WARNING_BYTES)));
  }
}
