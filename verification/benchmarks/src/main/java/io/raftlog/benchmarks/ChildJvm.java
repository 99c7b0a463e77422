package io.raftlog.benchmarks;

import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.load.CpuTime;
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

  /**
   * The flags of a JVM that runs three replicas and their load. It gets the JIT compiler threads
   * that it would have on eight cores. On two cores, its one optimizing thread would compete with
   * all the threads of the load, which prolongs the warm-up.
   */
  private static final List<String> CLUSTER_FLAGS =
      List.of("-Xms3g", "-Xmx3g", "-XX:+AlwaysPreTouch", "-XX:CICompilerCount=4");

  /** The flags of a scenario's JVM, with the same compiler threads. */
  private static final List<String> SCENARIO_FLAGS =
      List.of(
          "-Xms2g",
          "-Xmx2g",
          "-XX:+AlwaysPreTouch",
          "-XX:MaxDirectMemorySize=2g",
          "-XX:CICompilerCount=4");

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

  /** The number of output lines that are shown when a run fails. */
  private static final int TAIL_LINES = 15;

  /**
   * Runs {@link WorkerMain} and waits until it has ended.
   *
   * @param arguments the worker's arguments
   * @param output the file for the process' output
   * @param limit the time after which the process is killed
   * @return a description of the failure; empty if the run succeeded
   */
  Optional<String> run(List<String> arguments, Path output, Duration limit)
      throws IOException, InterruptedException {
    Process process =
        builder(ContenderKind.RAFTLOG, SCENARIO_FLAGS, WorkerMain.class, arguments)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      if (!process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
        return Optional.of(
            "no result after " + limit.toSeconds() + " s; see " + output.getFileName());
      }
    } finally {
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
    return builder(kind, SMALL_MEMORY, main, arguments)
        .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
        .start();
  }

  /** Starts {@link ContenderMain}. Its standard input and output belong to the caller. */
  Process startContender(ContenderKind kind, List<String> arguments, Path errors)
      throws IOException {
    return builder(kind, CLUSTER_FLAGS, ContenderMain.class, arguments)
        .redirectError(errors.toFile())
        .start();
  }

  private ProcessBuilder builder(
      ContenderKind kind, List<String> memory, Class<?> main, List<String> arguments)
      throws IOException {
    return JVM.with(memory)
        .with("-D" + VERSION + "=" + System.getProperty(VERSION, "unknown"))
        .withClassPath(classPath(kind))
        .running(main.getName(), arguments);
  }

  private String classPath(ContenderKind kind) throws IOException {
    Optional<String> folder = kind.classPathFolder();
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
