package io.raftlog.benchmarks;

import io.raftlog.benchmarks.report.Report;
import io.raftlog.benchmarks.report.Results;
import io.raftlog.benchmarks.report.Run;
import io.raftlog.benchmarks.report.Summary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Benchmarks raftlog and comparable systems (the contenders), and writes a report. Progress is
 * printed to standard error. Results are written as lines of JSON to a file. The exit code is 0 if
 * everything was measured and no record was lost, 1 if not, and 2 if the arguments are invalid.
 */
public final class BenchMain {
  private static final String RESULTS = "benchmarks.jsonl";

  private BenchMain() {}

  /** Runs the program; {@link Options} describes the arguments. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path module = Path.of(System.getProperty("module", ".")).toAbsolutePath();
    Path sources = Path.of(System.getProperty("sources", ".")).toAbsolutePath();
    Path target = module.resolve("target").resolve("benchmarks");
    Options options;
    try {
      options = Options.parse(List.of(arguments), sources, target);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      System.exit(2);
      return;
    }
    if (options.text() != null && !Files.isReadable(options.text())) {
      System.err.println("--text: cannot read " + options.text());
      System.exit(2);
    }
    Path given = options.from();
    Results results =
        report(options, given == null ? measure(options, sources, module, target) : given);
    System.err.println("the report is in " + options.report());
    System.exit(results.unsound() > 0 || !results.isComplete() ? 1 : 0);
  }

  /** Writes the report. A published comparison also replaces the summary in the README. */
  static Results report(Options options, Path file) throws IOException {
    Results results = Results.read(file);
    new Report(results).write(options.report());
    if (options.readme() != null && !results.series().isEmpty()) {
      new Summary(results).copyTo(options.readme());
    }
    return results;
  }

  private static Path measure(Options options, Path sources, Path module, Path target)
      throws IOException, InterruptedException {
    Files.createDirectories(target);
    Files.createDirectories(options.data());
    Path results = Files.createDirectories(options.report()).resolve(RESULTS).toAbsolutePath();
    if (!options.adds() && Files.exists(results)) {
      Files.move(results, target.resolve("previous.jsonl"), StandardCopyOption.REPLACE_EXISTING);
    }
    Run run = Run.begin(options.command(), options.rounds(), sources, options.data());
    Results.append(results, List.of(Results.line(run)));
    int rounds = Results.read(results).runs().stream().mapToInt(Run::rounds).sum();
    new Rounds(options, new ChildJvm(module), target, results).run(rounds - options.rounds() + 1);
    return results;
  }
}
