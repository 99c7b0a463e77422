package io.raftlog.benchmarks.scenario;

import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.AppendRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * Measures appends while alternating between no readers, one reader, and a reader on each node.
 * Each reader resumes where it stopped, so it reads data that is not in the page cache.
 */
public final class MixedScenario implements Scenario {
  private static final int IN_FLIGHT = 1_024;
  private static final ReadOptions MANY = ReadOptions.DEFAULT.withMaxRecords(1_000);

  private final Payloads payloads = new Payloads(1_024);
  private final long[] offsets = new long[Contender.REPLICAS];
  private final LongAdder wrong = new LongAdder();

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    Turns turns = new Turns();
    Map<String, Double> readsPerSecond = new HashMap<>();
    try (LocalCluster cluster = new LocalCluster(setting.directory(), 1);
        AppendRun load = new AppendRun(cluster.producer(LocalCluster.LOG), payloads, IN_FLIGHT)) {
      load.start();
      load.warmUp(setting.warmUp());
      var unused = withReaders(cluster, Contender.REPLICAS, load, setting.warmUp().dividedBy(3));
      for (int turn = 0; turn < Turns.COUNT; turn++) {
        for (int readers : List.of(0, 1, Contender.REPLICAS)) {
          String what = "1 KiB × %d, readers on %d of the nodes".formatted(IN_FLIGHT, readers);
          long before = Arrays.stream(offsets).sum();
          AppendRun.Window window =
              withReaders(cluster, readers, load, setting.duration().dividedBy(2));
          turns.add(what, window);
          readsPerSecond.merge(
              what,
              FigureMap.perSecond(Arrays.stream(offsets).sum() - before, window.used().nanos())
                  / Turns.COUNT,
              Double::sum);
        }
      }
      load.stop();
    }
    List<Observation> observations = new ArrayList<>();
    turns
        .figures()
        .forEach(
            (what, figures) ->
                observations.add(
                    setting.observed(
                        what,
                        figures
                            .put("records read/s", readsPerSecond.getOrDefault(what, 0.0))
                            .put(Observation.WRONG, wrong.sum()))));
    return observations;
  }

  private AppendRun.Window withReaders(
      LocalCluster cluster, int count, AppendRun load, Duration duration)
      throws InterruptedException {
    AtomicBoolean reading = new AtomicBoolean(true);
    List<CompletableFuture<Void>> readers =
        IntStream.range(0, count)
            .mapToObj(
                node ->
                    CompletableFuture.runAsync(
                        () -> read(cluster.log(node), node, reading),
                        task -> new Thread(task, "reader-" + node).start()))
            .toList();
    try {
      return load.measure(duration);
    } finally {
      reading.set(false);
      readers.forEach(CompletableFuture::join);
    }
  }

  private void read(RaftLog log, int node, AtomicBoolean reading) {
    while (reading.get()) {
      ReadResult result = log.read(offsets[node], MANY).join();
      wrong.add(Reading.wrong(result, payloads));
      offsets[node] = result.nextOffset();
    }
  }
}
