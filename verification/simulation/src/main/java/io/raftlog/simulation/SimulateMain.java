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
 * Runs the simulator from the command line. It is configured with system properties.
 *
 * <p>To run many seeds, set {@code seeds} (their number, default 100), {@code start} (the first
 * seed, by default derived from the clock) and {@code threads} (default: one per processor). To
 * replay one run, set {@code seed}, and {@code trace=true} to print each event. {@code seconds} is
 * the virtual duration of each run (default 60).
 *
 * <p>These properties select the kind of run: {@code forgetting} ({@link ForgettingTrial}), {@code
 * restoring} ({@link RestoredDiskTrial}), {@code machines} ({@link MachineTrial}), {@code
 * operations} ({@link OperationsTrial}), {@code queues} ({@link QueueTrial}), {@code deadLetters}
 * ({@link DeadLetterTrial}), {@code progress} ({@link ProgressTrial}), {@code clients} ({@link
 * ClientTrial}), {@code events} ({@link EventsTrial}), {@code deciders} ({@link DeciderTrial}),
 * {@code readiness} ({@link ReadinessTrial}), {@code releases} ({@link ReleaseTrial}), {@code
 * shutdown} ({@link ShutdownTrial}) and {@code tables} ({@link TableTrial}). By default,
 * consecutive seeds alternate between {@link Simulation} and {@link OperationsTrial}.
 *
 * <p>The property {@code disks} selects {@link BootstrapTrial} with the value {@code bootstrap},
 * {@link OlderCopyTrial} with {@code copies}, and {@link TwoHistoriesTrial} with {@code histories}.
 * With {@code true}, consecutive seeds take turns between the three.
 *
 * <p>With {@code elections}, the program only writes the election report to the docs directory.
 */
public final class SimulateMain {
  private static final int MAX_FAILURES = 10;
  private static final List<String> DISK_KINDS = List.of("bootstrap", "copies", "histories");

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
    // Maven passes unset options as empty strings.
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
    if (System.getProperty("releases") != null) {
      return new ReleaseTrial(seed, seconds, trace);
    }
    if (System.getProperty("shutdown") != null) {
      return new ShutdownTrial(seed, seconds, trace);
    }
    if (System.getProperty("readiness") != null) {
      return new ReadinessTrial(seed, seconds, trace);
    }
    if (System.getProperty("tables") != null) {
      return new TableTrial(seed, seconds, trace);
    }
    if (System.getProperty("deadLetters") != null) {
      return new DeadLetterTrial(seed, seconds, trace);
    }
    if (System.getProperty("queues") != null) {
      return new QueueTrial(seed, seconds, trace);
    }
    if (System.getProperty("deciders") != null) {
      return new DeciderTrial(seed, seconds, trace);
    }
    if (System.getProperty("events") != null) {
      return new EventsTrial(seed, seconds, trace);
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
    if (System.getProperty("disks") != null) {
      return newDiskRun(System.getProperty("disks"), seed, trace);
    }
    if (System.getProperty("forgetting") != null) {
      return new ForgettingTrial(seed, seconds, trace);
    }
    // Alternate only when running many seeds. A replay command selects its kind of run explicitly.
    return System.getProperty("seed") == null && seed % 2 == 0
        ? new OperationsTrial(seed, seconds, trace)
        : new Simulation(seed, seconds, trace);
  }

  private SeededRun newDiskRun(String kind, long seed, @Nullable PrintStream trace) {
    return switch (kind) {
      case "bootstrap" -> new BootstrapTrial(seed, seconds, trace);
      case "copies" -> new OlderCopyTrial(seed, seconds, trace);
      case "histories" -> new TwoHistoriesTrial(seed, seconds, trace);
      case "true" -> newDiskRun(DISK_KINDS.get(Math.floorMod(seed, 3)), seed, trace);
      default ->
          throw new IllegalArgumentException(
              "disks must be true or one of " + DISK_KINDS + ", but was " + kind);
    };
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
