package io.raftlog.simulation;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Counters;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the simulator from the command line. It is configured with system properties.
 *
 * <p>To run many seeds, set {@code seeds} (their number, default 100), {@code start} (the first
 * seed, by default derived from the clock) and {@code threads} (default: one per processor). To
 * replay one run, set {@code seed}, and {@code trace=true} to print each event. {@code seconds} is
 * the virtual duration of each run (default 60).
 *
 * <p>The property of a {@link Scenario} selects that kind of run. By default, consecutive seeds
 * alternate between {@link Simulation} and {@link OperationsTrial}.
 *
 * <p>With {@code minutes}, the program searches for that long, and divides the time among the
 * selected scenarios, or among all scenarios if none is selected.
 *
 * <p>With {@code elections}, the program only writes the election report to the docs directory.
 */
public final class SimulateMain {
  private static final int MAX_FAILURES = 10;
  private static final int SEEDS_PER_PROGRESS_LINE = 200;

  private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private final long seconds = Long.getLong("seconds", 60);
  private final Counters total = new Counters();
  private final List<SimulationResult> failures = new ArrayList<>();

  private SimulateMain() {}

  /**
   * Runs the program.
   *
   * @param args none
   * @throws InterruptedException if the thread is interrupted
   */
  public static void main(String[] args) throws InterruptedException {
    // Maven passes unset options as empty strings.
    System.getProperties().values().removeIf(""::equals);
    if (System.getProperty("elections") != null) {
      ElectionReport.print();
      return;
    }
    SimulateMain main = new SimulateMain();
    Long seed = Long.getLong("seed");
    long start = Long.getLong("start", System.currentTimeMillis() * 1000);
    String minutes = System.getProperty("minutes");
    if (seed != null) {
      main.runOne(seed, Boolean.getBoolean("trace"));
    } else if (minutes != null) {
      main.search(start, (long) (Double.parseDouble(minutes) * 60e9));
    } else {
      main.runMany(start, Long.getLong("seeds", 100));
    }
    System.exit(main.failures.isEmpty() && main.hasChecked() ? 0 : 1);
  }

  private void runOne(long seed, boolean trace) {
    long began = System.nanoTime();
    finished(newRun(seed, trace ? out : null).run());
    summary(1, began);
  }

  private SeededRun newRun(long seed, @Nullable PrintStream trace) {
    List<Scenario> selected = Scenario.selected();
    if (!selected.isEmpty()) {
      return selected.get(0).factory().create(seed, seconds, trace);
    }
    // Alternate only when running many seeds. A replay command selects its kind of run explicitly.
    return System.getProperty("seed") == null && seed % 2 == 0
        ? new OperationsTrial(seed, seconds, trace)
        : new Simulation(seed, seconds, trace);
  }

  private void runMany(long start, long seeds) throws InterruptedException {
    long began = System.nanoTime();
    out.println(seeds + " seeds from " + start + ", " + seconds + " virtual seconds each");
    summary(runSeeds(start, seed -> newRun(seed, null), started -> started < seeds), began);
  }

  private void search(long start, long nanos) throws InterruptedException {
    List<Scenario> scenarios = Scenario.selected().isEmpty() ? Scenario.ALL : Scenario.selected();
    long began = System.nanoTime();
    long done = 0;
    for (int i = 0; i < scenarios.size(); i++) {
      Scenario scenario = scenarios.get(i);
      long runSeconds = Long.getLong("seconds", scenario.searchSeconds());
      long endNanos = began + nanos / scenarios.size() * (i + 1);
      long seeds =
          runSeeds(
              start,
              seed -> scenario.factory().create(seed, runSeconds, null),
              started -> started == 0 || System.nanoTime() - endNanos < 0);
      out.printf(
          "%s: %s seeds from %s, %s virtual seconds each%n",
          scenario.property(), seeds, start, runSeconds);
      done += seeds;
    }
    summary(done, began);
  }

  /**
   * Runs consecutive seeds while {@code wantsMore} accepts the number of runs started so far, or
   * until too many of these runs have failed. Returns the number of finished runs.
   */
  private long runSeeds(long start, LongFunction<SeededRun> runOf, LongPredicate wantsMore)
      throws InterruptedException {
    int threads = Integer.getInteger("threads", Runtime.getRuntime().availableProcessors());
    int failureLimit = failures.size() + MAX_FAILURES;
    long began = System.nanoTime();
    ExecutorService pool =
        Executors.newFixedThreadPool(
            threads,
            task -> {
              Thread thread = new Thread(task, "simulation");
              thread.setDaemon(true); // otherwise these threads keep a failed program running
              return thread;
            });
    ExecutorCompletionService<SimulationResult> runs = new ExecutorCompletionService<>(pool);
    long submitted = 0;
    long done = 0;
    while (true) {
      while (submitted - done < threads
          && failures.size() < failureLimit
          && wantsMore.test(submitted)) {
        long seed = start + submitted++;
        runs.submit(() -> runOf.apply(seed).run());
      }
      if (done == submitted) {
        pool.shutdown();
        return done;
      }
      try {
        finished(runs.take().get());
      } catch (ExecutionException e) {
        throw new IllegalStateException("the simulator failed", e.getCause());
      }
      done++;
      if (done % SEEDS_PER_PROGRESS_LINE == 0) {
        double perSecond = done / ((System.nanoTime() - began) / 1e9);
        out.printf(Locale.ROOT, "%d seeds, %.1f a second%n", done, perSecond);
      }
    }
  }

  private void finished(SimulationResult result) {
    total.addAll(result.counters());
    Violation violation = result.violation();
    if (violation != null) {
      failures.add(result);
      out.println("FAILED " + result.report());
      if (violation.getCause() != null) {
        violation.getCause().printStackTrace(out);
      }
    }
  }

  /**
   * Whether at least one run was checked to its end. Otherwise the program fails, because it has
   * proven nothing.
   */
  private boolean hasChecked() {
    return total.of(Simulation.CHECKED) > 0;
  }

  private void summary(long seeds, long began) {
    out.println();
    if (!hasChecked()) {
      out.println("NOTHING WAS CHECKED: no run came to its end");
    }
    out.printf(
        Locale.ROOT,
        "%,d elections won, %,d truncations, %,d crashes, %,d faults; %,d appends, of which %,d"
            + " were acknowledged, %,d as duplicates; %,d reads of %,d records; %,d trims,"
            + " %,d snapshots, %,d restarts while restoring%n%n",
        total.of("role.LEADER"),
        total.of("log.truncations"),
        total.of("node.crashes"),
        total.sum("fault."),
        total.of("client.appends"),
        total.of("client.acknowledged"),
        total.of("client.append.DUPLICATE"),
        total.of("client.reads.local") + total.of("client.reads.linearizable"),
        total.of("client.reads.records"),
        total.sum("log.trims."),
        total.of("snapshot.installed"),
        total.of("snapshot.restartsWhileRestoring"));
    total.all().forEach((what, count) -> out.printf(Locale.ROOT, "%,16d  %s%n", count, what));
    double elapsed = (System.nanoTime() - began) / 1e9;
    out.printf(
        Locale.ROOT,
        "%n%d seeds in %.0f s, %.1f a second, %d failed%n",
        seeds,
        elapsed,
        seeds / elapsed,
        failures.size());
    failures.forEach(failure -> out.println("FAILED " + failure.report()));
  }
}
