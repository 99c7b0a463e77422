package io.raftlog.benchmarks.report;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One invocation of the benchmarks, and the conditions at its start.
 *
 * @param arguments the command line
 * @param rounds the number of rounds
 * @param date the time of the start
 * @param commit the commit that was checked out, or {@code unknown}
 * @param modified whether files other than documentation differed from that commit
 * @param loadAverage the load average of the last minute, which includes the build
 * @param busyPercent how busy all cores were in the last seconds before the run
 * @param machine the machine
 */
public record Run(
    String arguments,
    int rounds,
    String date,
    String commit,
    boolean modified,
    double loadAverage,
    double busyPercent,
    Machine machine) {
  private static final Duration SAMPLE = Duration.ofSeconds(5);

  /**
   * Describes a run that starts now. Blocks for a few seconds, to measure the machine's load.
   *
   * @param sources the root folder of the sources
   * @param data an existing directory on the disk that will be measured
   */
  public static Run begin(String arguments, int rounds, Path sources, Path data)
      throws IOException, InterruptedException {
    String commit = git(sources, "rev-parse", "--short=8", "HEAD").orElse("unknown");
    String changes = git(sources, "status", "--porcelain", "--", ":!docs", ":!*.md").orElse("");
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    var unused = system.getCpuLoad(); // the next call returns the load since this call
    Thread.sleep(SAMPLE.toMillis());
    return new Run(
        arguments,
        rounds,
        Instant.now().truncatedTo(ChronoUnit.MINUTES).toString(),
        commit,
        !changes.isEmpty(),
        system.getSystemLoadAverage(),
        100 * system.getCpuLoad(),
        Machine.here(data));
  }

  /** Returns Git's output; empty if Git is not installed, or the sources are not a repository. */
  private static Optional<String> git(Path sources, String... arguments)
      throws InterruptedException {
    List<String> command = new ArrayList<>(List.of("git", "-C", sources.toString()));
    command.addAll(List.of(arguments));
    try {
      Process git =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
      String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return git.waitFor() == 0 ? Optional.of(output.strip()) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns the lines of a table with each run's conditions and command. */
  static List<String> table(List<Run> runs) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "| commit | start | cores in the %s s before | load average, with the build | command |"
            .formatted(SAMPLE.toSeconds()));
    lines.add("| --- | --- | --- | --- | --- |");
    runs.forEach(run -> lines.add(run.row()));
    return lines;
  }

  private String row() {
    return String.format(
        Locale.ROOT,
        "| %s%s | %s | %.0f%% busy | %.1f | `%s` |",
        commit,
        modified ? ", **with uncommitted changes**" : "",
        date,
        busyPercent,
        loadAverage,
        command());
  }

  /** Returns the command that repeats the run. */
  String command() {
    return "mvn -q -Pbench" + (arguments.isEmpty() ? "" : " -Dbench.args=\"" + arguments + "\"");
  }
}
