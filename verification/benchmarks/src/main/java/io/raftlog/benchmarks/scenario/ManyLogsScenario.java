package io.raftlog.benchmarks.scenario;

import io.raftlog.benchmarks.contender.AppendTarget;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Directories;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.AppendRun;
import io.raftlog.benchmarks.load.MemoryUse;
import io.raftlog.benchmarks.load.ProcessCounters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;

/**
 * Measures a thousand idle logs on three nodes, and one load that is divided among 1, 16 and 256
 * logs.
 */
public final class ManyLogsScenario implements Scenario {
  private static final int IDLE_LOGS = 1_000;
  private static final int PAYLOAD_BYTES = 1_024;
  private static final int IN_FLIGHT = 1_024;

  /** Time for the leaders to spread, so that each producer stays on its leader's node. */
  private static final Duration SPREADING = Duration.ofSeconds(4);

  private static final double PERCENT = 100;

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    List<Observation> observations = new ArrayList<>(List.of(idle(setting)));
    double ofOne = 0;
    for (int logs : List.of(1, 16, 256)) {
      AppendRun.Window window = underLoad(setting, logs);
      double rate = FigureMap.perSecond(window.acknowledged(), window.used().nanos());
      ofOne = logs == 1 ? rate : ofOne;
      FigureMap figures =
          new FigureMap()
              .put("appends/s", rate)
              .put("% of one log", PERCENT * rate / ofOne)
              .put("% of one core", percentOfCore(window.used()));
      window
          .used()
          .deviceFlushes()
          .ifPresent(
              flushes ->
                  figures.put("flushes/s", FigureMap.perSecond(flushes, window.used().nanos())));
      observations.add(
          setting.observed(
              "%d %s, 1 KiB, %d in flight together"
                  .formatted(logs, logs == 1 ? "log" : "logs", IN_FLIGHT),
              figures));
    }
    return observations;
  }

  private static Observation idle(Setting setting) throws Exception {
    FigureMap figures = new FigureMap();
    long heapBefore = MemoryUse.afterCollection().heapBytes();
    long began = System.nanoTime();
    try (LocalCluster cluster = new LocalCluster(setting.directory().resolve("idle"), IDLE_LOGS)) {
      figures.put("first starts s", (System.nanoTime() - began) / 1e9);
      figures.put("then formed s", secondsUntilElected(cluster, IDLE_LOGS));
      cluster.reopen();
      figures.put("elected after restarts s", secondsUntilElected(cluster, IDLE_LOGS));
      Thread.sleep(setting.warmUp().plus(SPREADING).toMillis());
      ProcessCounters before = ProcessCounters.now();
      Thread.sleep(setting.duration().multipliedBy(2).toMillis());
      figures.put("% of one core", percentOfCore(ProcessCounters.now().minus(before)));
      long heap = MemoryUse.afterCollection().heapBytes() - heapBefore;
      figures.put("heap KiB per log and node", heap / 1024.0 / IDLE_LOGS / Contender.REPLICAS);
      int[] led = new int[Contender.REPLICAS];
      for (int log = 0; log < IDLE_LOGS; log++) {
        led[cluster.awaitLeader("log-" + log)]++;
      }
      figures.put("most leaders on a node", Arrays.stream(led).max().orElseThrow());
    }
    return setting.observed(IDLE_LOGS + " logs, idle", figures);
  }

  private static double percentOfCore(ProcessCounters used) {
    return PERCENT * used.cpuNanos() / used.nanos();
  }

  private static double secondsUntilElected(LocalCluster cluster, int logs) throws Exception {
    long began = System.nanoTime();
    for (int log = 0; log < logs; log++) {
      cluster.awaitLeader("log-" + log);
    }
    return (System.nanoTime() - began) / 1e9;
  }

  /**
   * One thread appends to the logs in turn, so the load itself costs the same for any number of
   * logs.
   */
  private static AppendRun.Window underLoad(Setting setting, int logs) throws Exception {
    Path directory = setting.directory().resolve("of-" + logs);
    try (LocalCluster cluster = new LocalCluster(directory, logs)) {
      Thread.sleep(SPREADING.toMillis());
      Queue<AppendTarget> turns = new ArrayDeque<>();
      for (int log = 0; log < logs; log++) {
        turns.add(cluster.producer("log-" + log));
      }
      AppendTarget all =
          LocalCluster.target(
              payload -> {
                AppendTarget next = turns.remove();
                turns.add(next);
                return next.append(payload);
              });
      try (AppendRun load = new AppendRun(all, new Payloads(PAYLOAD_BYTES), IN_FLIGHT)) {
        load.start();
        load.warmUp(setting.warmUp());
        AppendRun.Window window = load.measure(setting.duration());
        Throwable failure = load.stop().firstFailure();
        if (failure != null) {
          throw new IllegalStateException("an append has failed", failure);
        }
        return window;
      }
    } finally {
      Directories.delete(directory);
    }
  }
}
