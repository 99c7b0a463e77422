package io.raftlog.benchmarks.scenario;

import io.raftlog.Consistency;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.ReadOptions;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.StateMachine;
import io.raftlog.benchmarks.contender.AppendTarget;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.AppendRun;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * Compares commands to a replicated map with plain appends, alternating between the two. Then
 * measures a restart and a snapshot of a large map. Used once, by one thread.
 */
public final class StateScenario implements Scenario {
  private static final int COMMAND_BYTES = 100;
  private static final int IN_FLIGHT = 1_024;
  private static final int SMALL_MAP_KEYS = 10_000;
  private static final int TURNS = 10;
  private static final String PLAIN_LOG = "log-1";
  private static final LogOptions OPTIONS =
      LogOptions.builder().retention(Retention.NEEDED).build();

  private final List<Observation> observations = new ArrayList<>();

  /** Stores each command under its number, modulo the number of keys. */
  private static final class MapState implements StateMachine {
    private final Map<Long, byte[]> values = new HashMap<>();
    private final int keys;

    MapState(int keys) {
      this.keys = keys;
    }

    @Override
    public byte[] apply(LogRecord command) {
      return new byte[] {put(command.payloadBytes())};
    }

    private byte put(byte[] value) {
      return (byte) (values.put(ByteBuffer.wrap(value).getLong() % keys, value) == null ? 0 : 1);
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeInt(values.size());
      for (byte[] value : values.values()) {
        out.write(value);
      }
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      for (int left = in.readInt(); left > 0; left--) {
        put(in.readNBytes(COMMAND_BYTES));
      }
    }
  }

  /** Accumulates the measurement intervals of one kind of call. */
  private static final class Turns {
    private final Histogram latencies = new Histogram(3);
    private long nanos;

    void take(AppendTarget target, int inFlight, Duration duration) throws InterruptedException {
      try (AppendRun load = load(target, inFlight)) {
        load.warmUp(duration.dividedBy(10));
        AppendRun.Window window = load.measure(duration);
        finish(load);
        latencies.add(window.latencies());
        nanos += window.used().nanos();
      }
    }

    FigureMap figures() {
      return new FigureMap()
          .put("appends/s", FigureMap.perSecond(latencies.getTotalCount(), nanos))
          .putPercentiles(latencies);
    }
  }

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    try (LocalCluster cluster =
        new LocalCluster(setting.directory().resolve("small"), 2, List.of(), OPTIONS)) {
      Replicated<MapState> leader =
          machines(cluster, SMALL_MAP_KEYS).get(cluster.awaitLeader(LocalCluster.LOG));
      AppendTarget appends = cluster.producer(PLAIN_LOG);
      AppendTarget commands = AppendTarget.of(leader::submit);
      for (int inFlight : List.of(1, IN_FLIGHT)) {
        new Turns().take(appends, inFlight, setting.warmUp());
        new Turns().take(commands, inFlight, setting.warmUp());
      }
      compare(appends, commands, IN_FLIGHT, setting);
      compare(appends, commands, 1, setting);
    }
    try (LocalCluster cluster =
        new LocalCluster(setting.directory().resolve("large"), 1, List.of(), OPTIONS)) {
      measureLargeMap(cluster, setting);
    }
    return observations;
  }

  private void compare(AppendTarget appends, AppendTarget commands, int inFlight, Setting setting)
      throws InterruptedException {
    Turns appended = new Turns();
    Turns submitted = new Turns();
    for (int turn = 0; turn < TURNS; turn++) {
      appended.take(appends, inFlight, setting.duration().dividedBy(TURNS));
      submitted.take(commands, inFlight, setting.duration().dividedBy(TURNS));
    }
    observations.add(setting.observed("append, " + inFlight + " in flight", appended.figures()));
    observations.add(setting.observed("submit, " + inFlight + " in flight", submitted.figures()));
  }

  private void measureLargeMap(LocalCluster cluster, Setting setting) throws Exception {
    int commands = setting.records().get(setting.records().size() - 1);
    int keys = Math.max(1, commands / 10);
    List<Replicated<MapState>> machines = machines(cluster, keys);
    try (AppendRun load =
        load(
            AppendTarget.of(machines.get(cluster.awaitLeader(LocalCluster.LOG))::submit),
            IN_FLIGHT)) {
      cluster.awaitEnd(0, commands);
      finish(load);
    }
    machines.forEach(StateScenario::size);

    int follower = cluster.awaitFollower();
    cluster.close(follower);
    System.gc(); // a real restart would not inherit the old state's garbage
    long start = System.nanoTime();
    cluster.open(follower);
    Replicated<MapState> restarted = machine(cluster, follower, keys);
    long snapshot = restarted.status().snapshotOffset();
    long size = size(restarted);
    observations.add(
        setting.observed(
            "a start after " + commands + " commands",
            new FigureMap()
                .put("until it answers, ms", FigureMap.millis(System.nanoTime() - start))
                .put("state MB", size * COMMAND_BYTES / 1e6)
                .put("records replayed", restarted.status().nextOffset() - snapshot)));

    System.gc(); // otherwise the next GC, which copies the new state, would count as a pause
    try (AppendRun load =
        load(AppendTarget.of(machines.get((follower + 1) % Contender.REPLICAS)::submit), 1)) {
      load.warmUp(setting.duration().dividedBy(2));
      AppendRun.Window during = load.measure(() -> restarted.snapshot().join());
      AppendRun.Window after = load.measure(Duration.ofNanos(during.used().nanos()));
      finish(load);
      observations.add(
          setting.observed(
              "submit while another node writes a snapshot",
              new FigureMap()
                  .putLoad(during)
                  .put("snapshot ms", FigureMap.millis(during.used().nanos()))));
      observations.add(
          setting.observed("submit for as long afterwards", new FigureMap().putLoad(after)));
    }
  }

  private static int size(Replicated<MapState> machine) {
    ReadOptions withLongTimeout =
        ReadOptions.DEFAULT
            .withConsistency(Consistency.LINEARIZABLE)
            .withTimeout(Duration.ofMinutes(2));
    return machine.query(withLongTimeout, state -> state.values.size()).join();
  }

  private static List<Replicated<MapState>> machines(LocalCluster cluster, int keys) {
    return IntStream.range(0, Contender.REPLICAS)
        .mapToObj(node -> machine(cluster, node, keys))
        .toList();
  }

  private static Replicated<MapState> machine(LocalCluster cluster, int node, int keys) {
    return cluster.node(node).replicated(LocalCluster.LOG, () -> new MapState(keys));
  }

  private static AppendRun load(AppendTarget target, int inFlight) {
    AppendRun load = new AppendRun(target, new Payloads(COMMAND_BYTES), inFlight);
    load.start();
    return load;
  }

  private static void finish(AppendRun load) throws InterruptedException {
    AppendRun.Totals totals = load.stop();
    if (totals.firstFailure() != null || totals.unresolved() > 0) {
      throw new IllegalStateException("not every call was answered", totals.firstFailure());
    }
  }
}
