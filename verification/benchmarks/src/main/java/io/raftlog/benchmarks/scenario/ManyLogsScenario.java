package io.raftlog.benchmarks.scenario;

import io.raftlog.benchmarks.contender.AppendTarget;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.AppendRun;
import io.raftlog.benchmarks.load.MemoryUse;
import io.raftlog.benchmarks.load.ProcessCounters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures a thousand idle logs on three nodes, and one load that is divided among 1, 16 and 256
 * logs.
 */
public final class ManyLogsScenario implements Scenario {
  private static final int IDLE_LOGS = 1_000;
  private static final int PAYLOAD_BYTES = 1_024;
  private static final int IN_FLIGHT = 1_024;

  private static final int BUSY_LOGS = 256;

  /** The duration of the idle measurement. An idle replica wakes up once in this period. */
  private static final Duration IDLE = Duration.ofMinutes(1);

  private static final double PERCENT = 100;

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    List<Observation> observations = new ArrayList<>();
    underLoad(setting)
        .figures()
        .forEach((what, figures) -> observations.add(setting.observed(what, figures)));
    observations.add(idle(setting));
    return observations;
  }

  private static Observation idle(Setting setting) throws Exception {
    FigureMap figures = new FigureMap();
    long heapBefore = MemoryUse.afterCollection().heapBytes();
    long began = System.nanoTime();
    try (LocalCluster cluster = new LocalCluster(setting.directory().resolve("idle"), IDLE_LOGS)) {
      figures.put("first starts s", (System.nanoTime() - began) / 1e9);
      figures.put("bootstrap s", secondsUntilElected(cluster, IDLE_LOGS));
      cluster.reopen();
      figures.put("elected after restarts s", secondsUntilElected(cluster, IDLE_LOGS));
      Thread.sleep(setting.warmUp().toMillis());
      ProcessCounters before = ProcessCounters.now();
      long ownBefore = ProcessCounters.cpuNanosWithoutCompiler();
      Thread.sleep(IDLE.toMillis());
      long own = ProcessCounters.cpuNanosWithoutCompiler() - ownBefore;
      figures.put("% of one core", percentOfCore(ProcessCounters.now().minus(before)));
      figures.put("without the JIT compiler", PERCENT * own / IDLE.toNanos());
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
   * Measures one load spread over {@code logs} logs. A single thread appends round-robin, so
   * generating the load costs the same for any number of logs.
   */
  private static AppendRun.Window turn(LocalCluster cluster, int logs, Duration duration)
      throws Exception {
    List<AppendTarget> turns = new ArrayList<>();
    for (int log = 0; log < logs; log++) {
      turns.add(cluster.producer("log-" + log));
    }
    AppendTarget all = AppendTarget.inTurn(turns);
    try (AppendRun load = new AppendRun(all, new Payloads(PAYLOAD_BYTES), IN_FLIGHT)) {
      load.start();
      load.warmUp(duration.dividedBy(4));
      AppendRun.Window window = load.measure(duration);
      Throwable failure = load.stop().firstFailure();
      if (failure != null) {
        throw new IllegalStateException("an append has failed", failure);
      }
      return window;
    }
  }

  /**
   * Alternates between loads on 1, 16 and 256 logs. The first half of the turns is the warm-up,
   * which lasts twice the configured time.
   */
  private static Turns underLoad(Setting setting) throws Exception {
    Turns turns = new Turns();
    List<Integer> counts = List.of(1, 16, BUSY_LOGS);
    Duration warmUp =
        setting.warmUp().multipliedBy(2).dividedBy((long) Turns.COUNT * counts.size());
    try (LocalCluster cluster = new LocalCluster(setting.directory().resolve("busy"), BUSY_LOGS)) {
      for (int turn = -Turns.COUNT; turn < Turns.COUNT; turn++) {
        for (int logs : counts) {
          AppendRun.Window window =
              turn(cluster, logs, turn < 0 ? warmUp : setting.duration().dividedBy(2));
          if (turn >= 0) {
            turns.add(
                "%d of %d logs share 1 KiB × %d".formatted(logs, BUSY_LOGS, IN_FLIGHT), window);
          }
        }
      }
    }
    return turns;
  }
}
