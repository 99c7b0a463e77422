package io.raftlog.benchmarks.scenario;

import io.raftlog.Compression;
import io.raftlog.LogOptions;
import io.raftlog.benchmarks.contender.AccessLog;
import io.raftlog.benchmarks.contender.AppendTarget;
import io.raftlog.benchmarks.contender.Directories;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.AppendRun;
import io.raftlog.spi.LogObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/**
 * Measures what compression gains and costs: appends of random records and of text, with and
 * without it, and reading the text back. A text record has five lines of a web server's log.
 */
public final class CompressionScenario implements Scenario {
  private static final List<Compression> MODES = List.of(Compression.OFF, Compression.ON);

  /**
   * How long each variant runs before the next takes its turn. Turns are short because a disk's
   * speed varies within seconds.
   */
  private static final Duration TURN = Duration.ofMillis(250);

  /**
   * Before each turn is measured, the load settles for the turn's duration divided by this number.
   */
  private static final int SETTLING_PARTS = 5;

  private record Kind(String content, Payloads payloads, Compression mode) {
    String title() {
      return content + ", " + mode.name().toLowerCase(Locale.ROOT);
    }
  }

  private final List<Integer> loads;

  public CompressionScenario() {
    this(List.of(1_024, 1));
  }

  /** Creates a scenario that runs once for each number of appends in flight in {@code loads}. */
  CompressionScenario(List<Integer> loads) {
    this.loads = loads;
  }

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    Payloads text = AccessLog.payloads(setting.text());
    Payloads random = new Payloads(text.payloadBytes());
    List<Kind> kinds = new ArrayList<>();
    MODES.forEach(mode -> kinds.add(new Kind("random", random, mode)));
    MODES.forEach(mode -> kinds.add(new Kind("text", text, mode)));
    List<Observation> observations = new ArrayList<>();
    for (int inFlight : loads) {
      observations.addAll(append(setting, kinds, inFlight));
    }
    for (Kind kind : kinds.subList(1, kinds.size())) {
      observations.add(read(setting, kind));
    }
    return observations;
  }

  /**
   * Measures appends, alternating between the variants, with one cluster per compression mode. The
   * first turns are the warm-up. Every second turn reverses the order of the variants, so that
   * drift cancels out.
   */
  private static List<Observation> append(Setting setting, List<Kind> kinds, int inFlight)
      throws IOException, InterruptedException {
    Turns turns = new Turns();
    Path directory = setting.directory().resolve("append");
    long warmUps = setting.warmUp().dividedBy(kinds.size()).dividedBy(TURN);
    long measured = Math.max(1, setting.duration().dividedBy(TURN));
    try (LocalCluster off = start(directory.resolve("off"), Compression.OFF);
        LocalCluster on = start(directory.resolve("on"), Compression.ON)) {
      AppendTarget plain = off.producer(LocalCluster.LOG);
      AppendTarget compressing = on.producer(LocalCluster.LOG);
      for (long turn = -warmUps; turn < measured; turn++) {
        for (int i = 0; i < kinds.size(); i++) {
          Kind kind = kinds.get(turn % 2 == 0 ? i : kinds.size() - 1 - i);
          AppendTarget target = kind.mode() == Compression.ON ? compressing : plain;
          AppendRun.Window window = turn(target, kind.payloads(), inFlight);
          if (turn >= 0) {
            turns.add(kind.title() + ", " + inFlight + " in flight", window);
          }
        }
      }
    }
    Directories.delete(directory);
    List<Observation> observations = new ArrayList<>();
    turns
        .figures()
        .forEach(
            (what, figures) ->
                observations.add(
                    setting.observed(
                        what, figures.put("CPU µs an append", turns.cpuMicrosEach(what)))));
    return observations;
  }

  private static AppendRun.Window turn(AppendTarget target, Payloads payloads, int inFlight)
      throws InterruptedException {
    try (AppendRun load = new AppendRun(target, payloads, inFlight)) {
      load.start();
      load.warmUp(TURN.dividedBy(SETTLING_PARTS));
      AppendRun.Window window = load.measure(TURN);
      load.stop();
      return window;
    }
  }

  private static LocalCluster start(Path directory, Compression mode) {
    return new LocalCluster(
        directory, 1, List.of(), LogOptions.builder().compression(mode).build());
  }

  /** Fills a log, restarts all nodes, and then reads the log twice on a follower. */
  private static Observation read(Setting setting, Kind kind)
      throws IOException, InterruptedException {
    int records = setting.records().get(0);
    Path directory = setting.directory().resolve("read");
    FigureMap figures = new FigureMap();
    try (LocalCluster cluster = start(directory, kind.mode())) {
      figures.put("bytes stored for each", fill(cluster, kind.payloads(), records));
      // A first pass, to warm up the compiler.
      long wrong = pass(cluster, kind, records).wrong();
      cluster.reopen();
      for (String when : List.of("first", "again")) {
        Reading.Pass pass = pass(cluster, kind, records);
        figures.put("records read/s, " + when, FigureMap.perSecond(pass.records(), pass.nanos()));
        wrong += pass.wrong();
      }
      figures.put(Observation.WRONG, wrong);
    }
    Directories.delete(directory);
    return setting.observed(kind.title(), figures);
  }

  /** Fills the log, and returns the bytes that one node stored per byte of payload. */
  private static double fill(LocalCluster cluster, Payloads payloads, int records)
      throws InterruptedException {
    LongAdder stored = new LongAdder();
    LogObserver counter =
        new LogObserver() {
          @Override
          public void stored(long bytes, long uncompressedBytes) {
            stored.add(bytes);
          }
        };
    int leader = cluster.awaitLeader(LocalCluster.LOG);
    var observation = cluster.node(leader).observe((log, usage) -> counter);
    Filling.fill(cluster.producer(LocalCluster.LOG), payloads, records);
    cluster.awaitEnd(leader, records);
    observation.close();
    return stored.doubleValue()
        / LongStream.range(0, records).map(number -> payloads.create(number).length).sum();
  }

  private static Reading.Pass pass(LocalCluster cluster, Kind kind, int records)
      throws InterruptedException {
    int node = cluster.awaitFollower();
    cluster.awaitEnd(node, records);
    return Reading.readAll(cluster.log(node), kind.payloads());
  }
}
