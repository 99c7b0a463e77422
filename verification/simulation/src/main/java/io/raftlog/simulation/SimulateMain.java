package io.raftlog.simulation;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Counters;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the simulator with many seeds, or with one. System properties for many: {@code seeds}, their
 * number (default 100); {@code start}, the first seed (default: from the clock); {@code threads}
 * (default: one for each processor). For one: {@code seed}, and {@code trace=true}, which prints
 * each event. For both: {@code seconds}, the virtual time of each run (default 60); {@code
 * forgetting}, which runs {@link ForgettingTrial}; {@code restoring}, which runs {@link
 * RestoredDiskTrial}; {@code machines}, which runs {@link MachineTrial}; {@code operations}, which
 * runs {@link OperationsTrial}; {@code queues}, which runs {@link QueueTrial}; {@code progress},
 * which runs {@link ProgressTrial}; {@code clients}, which runs {@link ClientTrial}; {@code
 * tables}, which runs {@link TableTrial}. Without these, many seeds take turns between {@link
 * Simulation} and {@link OperationsTrial}. With {@code elections}, the program only writes the
 * report on elections into docs.
 */
public final class SimulateMain {
  private static final int MAX_FAILURES = 10;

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
   * @throws IOException if the report on elections cannot be written
   */
  public static void main(String[] args) throws InterruptedException, IOException {
    // Maven passes an option that was not given as empty.
    System.getProperties().values().removeIf(""::equals);
    if (System.getProperty("elections") != null) {
      ElectionReport.write(Path.of("docs", "evidence"));
      return;
    }
    SimulateMain main = new SimulateMain();
    Long seed = Long.getLong("seed");
    if (seed == null) {
      main.runMany(
          Long.getLong("start", System.currentTimeMillis() * 1000), Long.getLong("seeds", 100));
    } else {
      main.runOne(seed, Boolean.getBoolean("trace"));
    }
    System.exit(main.failures.isEmpty() && main.hasChecked() ? 0 : 1);
  }

  private void runOne(long seed, boolean trace) {
    long began = System.nanoTime();
    finished(newRun(seed, trace ? out : null).run());
    summary(1, began);
  }

  private SeededRun newRun(long seed, @Nullable PrintStream trace) {
    if (System.getProperty("operations") != null) {
      return new OperationsTrial(seed, seconds, trace);
    }
    if (System.getProperty("clients") != null) {
      return new ClientTrial(seed, seconds, trace);
    }
    if (System.getProperty("tables") != null) {
      return new TableTrial(seed, seconds, trace);
    }
    if (System.getProperty("queues") != null) {
      return new QueueTrial(seed, seconds, trace);
    }
    if (System.getProperty("progress") != null) {
      return new ProgressTrial(seed, seconds, trace);
    }
    if (System.getProperty("machines") != null) {
      return new MachineTrial(seed, seconds, trace);
    }
    if (System.getProperty("restoring") != null) {
      return new RestoredDiskTrial(seed, seconds, trace);
    }
    if (System.getProperty("forgetting") != null) {
      return new ForgettingTrial(seed, seconds, trace);
    }
    // The command that replays a run names its kind, so only many seeds take turns.
    return System.getProperty("seed") == null && seed % 2 == 0
        ? new OperationsTrial(seed, seconds, trace)
        : new Simulation(seed, seconds, trace);
  }

  private void runMany(long start, long seeds) throws InterruptedException {
    int threads = Integer.getInteger("threads", Runtime.getRuntime().availableProcessors());
    long began = System.nanoTime();
    out.println(seeds + " seeds from " + start + ", " + seconds + " virtual seconds each");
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
    while (done < seeds && failures.size() < MAX_FAILURES) {
      while (submitted < seeds && submitted - done < 2L * threads) {
        long seed = start + submitted++;
        runs.submit(() -> newRun(seed, null).run());
      }
      try {
        finished(runs.take().get());
      } catch (ExecutionException e) {
        throw new IllegalStateException("the simulator failed", e.getCause());
      }
      done++;
      if (done % Math.max(100, seeds / 50) == 0) {
        double perSecond = done / ((System.nanoTime() - began) / 1e9);
        out.printf(Locale.ROOT, "%d seeds, %.1f a second%n", done, perSecond);
      }
    }
    pool.shutdownNow();
    summary(done, began);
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
