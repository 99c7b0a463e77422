package io.raftlog.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The CPU time that some JVMs have used since they started.
 *
 * <p>The compilers' time is read from the threads in {@code /proc}, because {@code
 * CompilationMXBean} reports elapsed time, which includes waiting for a core.
 *
 * @param atNanos the value of {@link System#nanoTime} at this reading
 * @param totalNanos the CPU time of all threads
 * @param compilerNanos the CPU time of the JIT compiler threads
 */
public record CpuTime(long atNanos, long totalNanos, long compilerNanos) {
  /** Keeps idle compiler threads alive. The time of a thread that has ended cannot be read. */
  public static final String JVM_FLAG = "-XX:-UseDynamicNumberOfCompilerThreads";

  /**
   * Reads the sum over the given JVMs.
   *
   * @throws IllegalStateException if a JVM has exited, or the system is not Linux
   */
  public static CpuTime of(List<ProcessHandle> jvms) {
    long total = 0;
    long compiler = 0;
    for (ProcessHandle jvm : jvms) {
      compiler += compilerNanos(jvm).orElseThrow(() -> unreadable(jvm));
      total += jvm.info().totalCpuDuration().orElseThrow(() -> unreadable(jvm)).toNanos();
    }
    return new CpuTime(System.nanoTime(), total, compiler);
  }

  private static IllegalStateException unreadable(ProcessHandle jvm) {
    return new IllegalStateException(
        "cannot read the CPU time of process %s from /proc: it has exited, or this is not Linux"
            .formatted(jvm.pid()));
  }

  /** Returns the CPU time of a JVM's compiler threads; empty if they cannot be found. */
  public static OptionalLong compilerNanos(ProcessHandle jvm) {
    try (Stream<Path> threads = Files.list(Path.of("/proc", String.valueOf(jvm.pid()), "task"))) {
      return threads
          // Linux truncates "C2 CompilerThread0" to 15 characters.
          .filter(thread -> read(thread.resolve("comm")).contains("CompilerThre"))
          .map(thread -> read(thread.resolve("schedstat")))
          .filter(line -> !line.isEmpty())
          .mapToLong(line -> Long.parseLong(line.substring(0, line.indexOf(' '))))
          .reduce(Long::sum);
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }

  /** Returns a thread's file, or an empty string if the thread has ended. */
  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return "";
    }
  }
}
