package io.raftlog.threads;

import io.raftlog.simulation.mutants.Mutant;
import io.raftlog.simulation.mutants.MutantCompiler;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs consecutive seeds of one test in a JVM of its own. Paths are relative to the repository.
 *
 * @param race the race to plant, or null to test the unchanged code
 * @param seconds the real time after which no further schedule starts
 */
record TestProcess(
    ThreadTest test, @Nullable Mutant race, long firstSeed, long schedules, long seconds) {
  static final Path TARGET = Path.of("verification/threads/target");

  /** The value of {@code seconds} for a run that only the number of schedules limits. */
  static final long UNLIMITED = Integer.MAX_VALUE;

  private static final Path SOURCES = Path.of("raftlog-core/src/main/java/io/raftlog/internal");
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  /** The real time without output after which the JVM counts as hung. */
  private static final int MAX_SILENT_MINUTES = 5;

  /**
   * How a run ended.
   *
   * @param lastSeed the seed of the last schedule that started
   * @param failure what went wrong in that schedule, or null if all schedules passed
   * @param isVerdict false if the JVM hung or crashed, so that the test did not decide the result
   * @param output all that the JVM printed, from the start of that schedule
   */
  record Result(long lastSeed, @Nullable String failure, boolean isVerdict, List<String> output) {}

  /** Returns a process that runs only the schedule with the given seed. */
  static TestProcess ofSeed(ThreadTest test, @Nullable Mutant race, long seed) {
    return new TestProcess(test, race, seed, 1, UNLIMITED);
  }

  Result run() throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory(TARGET, "run-");
    Path log = directory.resolve("output.log");
    plantRace(directory);
    Process process =
        new ProcessBuilder(command(directory))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    String problem;
    try {
      problem = awaitExit(process, log);
    } finally {
      process.destroyForcibly().waitFor();
    }
    Result result = parse(Files.readAllLines(log), problem);
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
    return result;
  }

  /** Returns null if the JVM exits with status 0, and otherwise what it did instead. */
  private static @Nullable String awaitExit(Process process, Path log)
      throws IOException, InterruptedException {
    long bytes = 0;
    while (!process.waitFor(MAX_SILENT_MINUTES, TimeUnit.MINUTES)) {
      if (Files.size(log) == bytes) {
        return "the JVM printed nothing for %s minutes".formatted(MAX_SILENT_MINUTES);
      }
      bytes = Files.size(log);
    }
    return process.exitValue() == 0 ? null : "the JVM exited with status " + process.exitValue();
  }

  private void plantRace(Path directory) throws IOException {
    if (race == null) {
      return;
    }
    for (Map.Entry<String, byte[]> each : MutantCompiler.compile(race, SOURCES).entrySet()) {
      Path file = directory.resolve(each.getKey().replace('.', '/') + ".class");
      Files.createDirectories(file.getParent());
      Files.write(file, each.getValue());
    }
  }

  private List<String> command(Path directory) {
    String agent =
        Arrays.stream(CLASS_PATH.split(File.pathSeparator))
            .filter(jar -> jar.contains("fray-instrumentation-agent"))
            .findFirst()
            .orElseThrow();
    return List.of(
        TARGET.resolve("jdk/bin/java").toString(),
        "-Xmx512m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:ActiveProcessorCount=2", // The sizes of thread pools must not depend on the machine.
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        // For SeededJdk. Compiled code would keep the constants that SeededJdk overwrites.
        "-XX:CompileCommand=quiet",
        "-XX:CompileCommand=exclude,java.util.ImmutableCollections$Set*::*",
        "-XX:CompileCommand=exclude,java.util.ImmutableCollections$MapN$*::*",
        "--add-opens=java.base/java.lang=ALL-UNNAMED",
        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
        "--add-opens=java.base/jdk.internal.vm=ALL-UNNAMED",
        "--add-opens=java.base/java.util=ALL-UNNAMED",
        "--add-opens=java.base/java.util.concurrent=ALL-UNNAMED",
        "-agentpath:" + TARGET.resolve("libjvmti.so").toAbsolutePath(),
        "-javaagent:" + agent,
        "-Djava.io.tmpdir=" + directory,
        // Logging takes steps, and would make a schedule depend on the earlier schedules.
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
        "-cp",
        directory + File.pathSeparator + CLASS_PATH,
        FrayMain.class.getName(),
        test.name(),
        Long.toString(firstSeed),
        Long.toString(schedules),
        Long.toString(seconds));
  }

  private Result parse(List<String> lines, @Nullable String problem) {
    long seed = firstSeed;
    int from = 0;
    String failure = null;
    for (int i = 0; i < lines.size() && failure == null; i++) {
      String line = lines.get(i);
      if (line.startsWith(FrayMain.SEED)) {
        seed = Long.parseLong(line.substring(FrayMain.SEED.length()));
        from = i;
      } else if (line.startsWith(FrayMain.FAILURE)) {
        failure = line.substring(FrayMain.FAILURE.length());
      }
    }
    List<String> output = List.copyOf(lines.subList(from, lines.size()));
    return failure == null && problem != null
        ? new Result(seed, problem, false, output)
        : new Result(seed, failure, true, output);
  }
}
