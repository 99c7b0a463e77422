package io.raftlog.rocksdb.internal.files;

import io.raftlog.DiskSpace;
import io.raftlog.DiskSpace.Level;
import java.io.File;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the free space of the storage's disk, and logs when it is low. The writer and the
 * reclaimer thread measure, under the lock; any thread may read the last measurement.
 *
 * <p>The space is measured after each written MiB, and once a second. The disk leaves a level when
 * its free space is an eighth above that level's threshold.
 */
public final class DiskGauge {
  private static final long REPORT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final Logger LOG = LoggerFactory.getLogger(DiskGauge.class);

  private final String node;
  private final StorageSettings settings;
  private final File directory;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Optional<DiskSpace> space = Optional.empty();
  private Level level = Level.OK;
  private long reportedNanos;

  /** Creates a gauge for the disk of a directory, and measures it. */
  public DiskGauge(String node, StorageSettings settings, File directory) {
    this.node = node;
    this.settings = settings;
    this.directory = directory;
    measure();
  }

  /** The last measurement; empty if the file system reports no size. */
  public Optional<DiskSpace> space() {
    return space;
  }

  /** The free bytes at the last measurement, or {@link Long#MAX_VALUE} if they are unknown. */
  public long freeBytes() {
    return space.map(DiskSpace::freeBytes).orElse(Long.MAX_VALUE);
  }

  /** The free bytes that can be used before the disk is full; negative if the reserve is in use. */
  public long bytesAboveReserve() {
    return space
        .map(last -> last.freeBytes() - settings.reserveBytes(last.totalBytes()))
        .orElse(Long.MAX_VALUE);
  }

  /** The free bytes that can be used before the disk is low on space; negative once it is. */
  public long bytesAboveWarning() {
    return space
        .map(last -> last.freeBytes() - settings.warningBytes(last.totalBytes()))
        .orElse(Long.MAX_VALUE);
  }

  /** Whether the last measurement was {@link Level#FULL} or worse. */
  public boolean isFull() {
    return space.filter(last -> last.level().isFull()).isPresent();
  }

  /** Whether the last measurement was {@link Level#LOW} or worse. */
  public boolean isShort() {
    return space.filter(last -> last.level() != Level.OK).isPresent();
  }

  /**
   * Returns the size at which a write-ahead log file is full: the configured size, capped at 1/32
   * of the disk, but at least 1 MiB. The cap is needed because a trim cannot free the current file.
   */
  public long fileBytes() {
    long total = space.map(DiskSpace::totalBytes).orElse(Long.MAX_VALUE);
    return Math.min(settings.logFileBytes(), Math.max(1 << 20, total / 32));
  }

  /** Measures the disk's free space and also its total size, because a disk can be resized. */
  public void measure() {
    lock.lock();
    try {
      long free = directory.getUsableSpace();
      long total = directory.getTotalSpace();
      if (total <= 0) {
        space = Optional.empty();
        return;
      }
      Level before = level;
      level = levelOf(free, total);
      space = Optional.of(new DiskSpace(level, free, total));
      long now = System.nanoTime();
      if (level != before || (level != Level.OK && now - reportedNanos >= REPORT_INTERVAL_NANOS)) {
        reportedNanos = now;
        report(free, total);
      }
    } finally {
      lock.unlock();
    }
  }

  private Level levelOf(long free, long total) {
    long reserve = settings.reserveBytes(total);
    if (reaches(Level.EXHAUSTED, reserve / 2, free)) {
      return Level.EXHAUSTED;
    }
    if (reaches(Level.FULL, reserve, free)) {
      return Level.FULL;
    }
    return reaches(Level.LOW, settings.warningBytes(total), free) ? Level.LOW : Level.OK;
  }

  /**
   * Whether free space is low enough for the level {@code other}. Once a level has been reached, it
   * applies until free space is an eighth above its threshold, so that the level does not flap.
   */
  private boolean reaches(Level other, long threshold, long free) {
    return free - threshold < (level.compareTo(other) >= 0 ? threshold / 8 : 0);
  }

  private void report(long free, long total) {
    if (level == Level.OK) {
      LOG.info("node={} has enough disk space again freeBytes={} totalBytes={}", node, free, total);
      return;
    }
    LOG.warn(
        "node={} is short of disk space: level={} freeBytes={} totalBytes={} reserveBytes={} path={}. New appends cannot use the reserve. Use `raftlog trim` or `raftlog retention` on a log that is not an event store, delete other files, or enlarge the disk",
        node,
        level,
        free,
        total,
        settings.reserveBytes(total),
        settings.directory());
  }
}
