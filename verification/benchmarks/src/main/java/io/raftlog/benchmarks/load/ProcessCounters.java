package io.raftlog.benchmarks.load;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/** Reads the resources that this process has used since its start. */
public final class ProcessCounters {
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private static final Path PROCESS_IO = Path.of("/proc/self/io");
  private static final Path PROCESS_STATUS = Path.of("/proc/self/status");
  private static final String RESIDENT = "VmRSS:";
  private static final long BYTES_PER_KIBIBYTE = 1 << 10;

  private ProcessCounters() {}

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

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of();
    }
  }
}
