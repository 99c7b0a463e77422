package io.raftlog.benchmarks.report;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Describes the machine and the time of a run.
 *
 * @param date start of the run
 * @param processor model of the processor
 * @param cores number of cores that the JVM may use
 * @param memoryGigabytes main memory, in 10^9 bytes
 * @param system operating system and its version
 * @param fileSystem type of the file system that has the replicas' directories
 * @param jvm version and vendor of the JVM
 * @param loadAverage load average of the last minute before the run; above 0.5 the machine was not
 *     quiet
 * @param runs the arguments of each run whose results are joined
 * @param rounds the rounds of all these runs
 */
public record Machine(
    String date,
    String processor,
    int cores,
    double memoryGigabytes,
    String system,
    String fileSystem,
    String jvm,
    double loadAverage,
    List<String> runs,
    int rounds) {

  /** Defaults to an empty list of runs, which older result files lack. */
  public Machine {
    runs = List.copyOf(Objects.requireNonNullElse(runs, List.of()));
  }

  public Machine withRun(String arguments, int moreRounds) {
    return new Machine(
        date,
        processor,
        cores,
        memoryGigabytes,
        system,
        fileSystem,
        jvm,
        loadAverage,
        Stream.concat(runs.stream(), Stream.of(arguments)).toList(),
        rounds + moreRounds);
  }

  private static final double KIB_PER_GIGABYTE = 1e9 / 1024;

  /**
   * Describes this machine.
   *
   * @param data an existing directory on the disk that will be measured
   * @throws IOException if the type of its file system cannot be read
   */
  public static Machine here(Path data) throws IOException {
    return new Machine(
        Instant.now().truncatedTo(ChronoUnit.MINUTES).toString(),
        value(Path.of("/proc/cpuinfo"), "model name"),
        Runtime.getRuntime().availableProcessors(),
        memory(),
        System.getProperty("os.name") + " " + System.getProperty("os.version"),
        Files.getFileStore(data).type(),
        System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"),
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
        List.of(),
        0);
  }

  private static double memory() {
    String kib = value(Path.of("/proc/meminfo"), "MemTotal").replace(" kB", "");
    return kib.chars().allMatch(Character::isDigit) ? Long.parseLong(kib) / KIB_PER_GIGABYTE : 0;
  }

  private static String value(Path file, String key) {
    try {
      List<String> lines = Files.readAllLines(file);
      return lines.stream()
          .filter(line -> line.startsWith(key))
          .map(line -> line.substring(line.indexOf(':') + 1).trim())
          .findFirst()
          .orElse("unknown");
    } catch (IOException e) {
      return "unknown";
    }
  }
}
