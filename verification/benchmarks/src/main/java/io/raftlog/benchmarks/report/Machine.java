package io.raftlog.benchmarks.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Describes the machine of a run.
 *
 * @param processor model of the processor
 * @param cores number of cores that the JVM may use
 * @param memoryGigabytes main memory, in 10^9 bytes
 * @param system operating system and its version
 * @param fileSystem type of the file system that has the replicas' directories
 * @param jvm version and vendor of the JVM
 */
public record Machine(
    String processor,
    int cores,
    double memoryGigabytes,
    String system,
    String fileSystem,
    String jvm) {

  private static final double KIB_PER_GIGABYTE = 1e9 / 1024;

  /** Returns the description as one sentence. */
  String text() {
    return "%s, %d cores, %s GB, %s, %s; %s."
        .formatted(processor, cores, Figures.number(memoryGigabytes), system, fileSystem, jvm);
  }

  /**
   * Describes this machine.
   *
   * @param data an existing directory on the disk that will be measured
   * @throws IOException if the type of its file system cannot be read
   */
  public static Machine here(Path data) throws IOException {
    return new Machine(
        value(Path.of("/proc/cpuinfo"), "model name"),
        Runtime.getRuntime().availableProcessors(),
        memory(),
        System.getProperty("os.name") + " " + System.getProperty("os.version"),
        Files.getFileStore(data).type(),
        System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"));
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
