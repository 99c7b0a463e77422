package io.raftlog.benchmarks.load;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import io.raftlog.benchmarks.comparison.CpuTime;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * Resources that this process has used, since its start or between two moments, and the activity of
 * the disks, which includes other processes.
 *
 * @param nanos wall-clock time
 * @param cpuNanos processor time of all threads, including native ones
 * @param allocatedBytes bytes that the running threads have allocated on the Java heap, without
 *     threads that have ended
 * @param gcMillis time used by garbage collectors, both in pauses and concurrently
 * @param writtenBytes bytes written to all disks, from {@code /proc/diskstats}. The counter {@code
 *     write_bytes} of {@code /proc/self/io} is not used: it counts dirty parts of the page cache,
 *     which can be many times larger than the written data
 * @param deviceFlushes flushes of all disks, from {@code /proc/diskstats}. The block layer merges
 *     flushes that are requested at the same time
 */
public record ProcessCounters(
    long nanos,
    long cpuNanos,
    long allocatedBytes,
    long gcMillis,
    OptionalLong writtenBytes,
    OptionalLong deviceFlushes) {
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
  private static final ThreadMXBean THREADS =
      ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  private static final Path PROCESS_IO = Path.of("/proc/self/io");
  private static final Path PROCESS_STATUS = Path.of("/proc/self/status");
  private static final String RESIDENT = "VmRSS:";
  private static final Path DISK_STATS = Path.of("/proc/diskstats");
  private static final Path BLOCK_DEVICES = Path.of("/sys/block");
  private static final long BYTES_PER_KIBIBYTE = 1 << 10;

  /** Positions of the fields in a line of diskstats. Flushes are included since Linux 5.5. */
  private static final int NAME_FIELD = 2;

  private static final int SECTORS_WRITTEN_FIELD = 9;
  private static final int FLUSHES_FIELD = 18;

  /** The size of a sector in diskstats, for all disks. */
  private static final int SECTOR_BYTES = 512;

  /** Reads all counters. */
  public static ProcessCounters now() {
    return new ProcessCounters(
        System.nanoTime(),
        SYSTEM.getProcessCpuTime(),
        allocated(),
        gcMillisNow(),
        disks(SECTORS_WRITTEN_FIELD, SECTOR_BYTES),
        disks(FLUSHES_FIELD, 1));
  }

  /** Returns the difference to an earlier reading. */
  public ProcessCounters minus(ProcessCounters earlier) {
    return new ProcessCounters(
        nanos - earlier.nanos,
        cpuNanos - earlier.cpuNanos,
        allocatedBytes - earlier.allocatedBytes,
        gcMillis - earlier.gcMillis,
        minus(writtenBytes, earlier.writtenBytes),
        minus(deviceFlushes, earlier.deviceFlushes));
  }

  private static OptionalLong minus(OptionalLong later, OptionalLong earlier) {
    return later.isPresent() && earlier.isPresent()
        ? OptionalLong.of(later.getAsLong() - earlier.getAsLong())
        : OptionalLong.empty();
  }

  private static long allocated() {
    long sum = 0;
    for (long bytes : THREADS.getThreadAllocatedBytes(THREADS.getAllThreadIds())) {
      // The value is -1 for a thread that has ended meanwhile.
      sum += Math.max(bytes, 0);
    }
    return sum;
  }

  private static long gcMillisNow() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .mapToLong(GarbageCollectorMXBean::getCollectionTime)
        .sum();
  }

  /** The bytes that this process has read from disks so far, without reads from the page cache. */
  public static OptionalLong readBytes() {
    return processIo("read_bytes: ");
  }

  /** The bytes that this process's read calls have returned so far, even from the page cache. */
  public static OptionalLong bytesReturnedByReads() {
    return processIo("rchar: ");
  }

  /** The bytes that this process has passed to write calls so far, including those on sockets. */
  public static OptionalLong bytesPassedToWrites() {
    return processIo("wchar: ");
  }

  /** The physical memory that this process uses now, in bytes. */
  public static OptionalLong residentBytes() {
    for (String line : lines(PROCESS_STATUS)) {
      if (line.startsWith(RESIDENT)) {
        String kibibytes = line.substring(RESIDENT.length()).replace(" kB", "").trim();
        return OptionalLong.of(Long.parseLong(kibibytes) * BYTES_PER_KIBIBYTE);
      }
    }
    return OptionalLong.empty();
  }

  /**
   * Returns the CPU time of this process. On Linux, the time of the JIT compiler's threads is
   * excluded.
   */
  public static long cpuNanosWithoutCompiler() {
    return SYSTEM.getProcessCpuTime() - CpuTime.compilerNanos(ProcessHandle.current()).orElse(0);
  }

  private static OptionalLong processIo(String key) {
    for (String line : lines(PROCESS_IO)) {
      if (line.startsWith(key)) {
        return OptionalLong.of(Long.parseLong(line.substring(key.length())));
      }
    }
    return OptionalLong.empty();
  }

  private static OptionalLong disks(int field, int unit) {
    long sum = 0;
    boolean found = false;
    for (String line : lines(DISK_STATS)) {
      String[] fields = line.trim().split("\\s+", -1);
      // Counts only whole disks: partitions have no folder in /sys/block, and virtual devices on
      // top of a disk have no "device" entry.
      if (fields.length > field
          && Files.exists(BLOCK_DEVICES.resolve(fields[NAME_FIELD]).resolve("device"))) {
        sum += Long.parseLong(fields[field]) * unit;
        found = true;
      }
    }
    return found ? OptionalLong.of(sum) : OptionalLong.empty();
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of();
    }
  }
}
