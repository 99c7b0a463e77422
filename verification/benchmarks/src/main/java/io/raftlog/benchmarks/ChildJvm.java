package io.raftlog.benchmarks;

import io.raftlog.benchmarks.comparison.CpuTime;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.load.Flags;
import io.raftlog.harness.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Starts {@link WorkerMain}, or another class, in a new JVM. All contenders get the same flags. A
 * contender whose dependencies conflict with raftlog's gets its own class path.
 *
 * @param module the folder of this Maven module
 */
record ChildJvm(Path module) {

  /** The memory flags of a JVM that runs only one replica. */
  private static final List<String> SMALL_MEMORY =
      List.of("-Xms512m", "-Xmx512m", "-XX:+AlwaysPreTouch");

  /** Access to native code and to the JDK's internals, which RocksDB, Netty and the peers use. */
  private static final JavaProcess JVM =
      JavaProcess.PLAIN
          .withNativeAccess()
          .with(
              CpuTime.JVM_FLAG,
              "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
              "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
              "--add-opens=java.base/java.nio=ALL-UNNAMED",
              "--add-opens=java.base/java.util=ALL-UNNAMED",
              "--add-opens=java.base/java.lang=ALL-UNNAMED");

  /** A system property that is passed to the child. */
  private static final String VERSION = "raftlog.version";

  /**
   * The interval at which the child's output is polled for progress. It is long, so that polling
   * does not disturb the measurement.
   */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /** How long a child may take to exit before it is killed. */
  private static final Duration SHUTDOWN_LIMIT = Duration.ofSeconds(5);

  /** The number of output lines that are shown when a run fails. */
  private static final int TAIL_LINES = 15;

  /**
   * Runs {@link WorkerMain} and waits until it has ended.
   *
   * @param kind the contender whose class path is used; empty for this process' class path
   * @param flags the JVM's memory flags
   * @param arguments the worker's arguments
   * @param output the file for the process' output
   * @param limit the time after which the process is killed
   * @param progress receives the process' progress lines, a few seconds late
   * @return a description of the failure; empty if the run succeeded
   */
  Optional<String> run(
      Optional<ContenderKind> kind,
      Flags flags,
      List<String> arguments,
      Path output,
      Duration limit,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    Process process =
        builder(kind, flags.arguments(), WorkerMain.class, arguments)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      if (!ends(process, limit, new ProgressLines(output), progress)) {
        return Optional.of(
            "no result after " + limit.toSeconds() + " s; see " + output.getFileName());
      }
    } finally {
      // Let the shutdown hooks run first, because they stop the database servers.
      process.destroy();
      process.waitFor(SHUTDOWN_LIMIT.toSeconds(), TimeUnit.SECONDS);
      process.destroyForcibly().waitFor();
    }
    return process.exitValue() == 0
        ? Optional.empty()
        : Optional.of(
            "exit code "
                + process.exitValue()
                + "; see "
                + output.getFileName()
                + "\n"
                + tail(output));
  }

  private static boolean ends(
      Process process, Duration limit, ProgressLines lines, Consumer<String> progress)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      long left = limit.toNanos() - (System.nanoTime() - startNanos);
      boolean ended =
          process.waitFor(Math.min(left, POLL_INTERVAL.toNanos()), TimeUnit.NANOSECONDS);
      lines.next().forEach(progress);
      if (ended || left <= POLL_INTERVAL.toNanos()) {
        return ended;
      }
    }
  }

  /**
   * Starts a JVM with a small heap. Its standard input and output belong to the caller.
   *
   * @param kind the contender whose class path is used
   * @param main the class to run
   * @param arguments the arguments of that class
   * @param errors the file to which standard error is appended
   */
  Process start(ContenderKind kind, Class<?> main, List<String> arguments, Path errors)
      throws IOException {
    return builder(Optional.of(kind), SMALL_MEMORY, main, arguments)
        .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
        .start();
  }

  private ProcessBuilder builder(
      Optional<ContenderKind> kind, List<String> memory, Class<?> main, List<String> arguments)
      throws IOException {
    return JVM.with(memory)
        .with("-D" + VERSION + "=" + System.getProperty(VERSION, "unknown"))
        .withClassPath(classPath(kind))
        .running(main.getName(), arguments);
  }

  private String classPath(Optional<ContenderKind> kind) throws IOException {
    Optional<String> folder = kind.flatMap(ContenderKind::classPathFolder);
    if (folder.isEmpty()) {
      return JVM.classPath();
    }
    Path file = module.resolve(folder.get()).resolve("target").resolve("classpath");
    return String.join(
        File.pathSeparator,
        classesOf(ChildJvm.class),
        classesOf(JavaProcess.class),
        Files.readString(file).trim());
  }

  private static String classesOf(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String tail(Path output) throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(output), StandardCharsets.UTF_8).lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
  }
}
