package io.raftlog.benchmarks.scenario;

import io.raftlog.LogOptions;
import io.raftlog.RaftLog;
import io.raftlog.Retention;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Directories;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.AppendRun;
import io.raftlog.benchmarks.load.MemoryUse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;

/**
 * Measures the cost of retention, by alternating a load between a size-limited log and unbounded
 * logs. It then wipes a follower's disk under load and measures the catch-up, first with small
 * producer and subscription tables, and then with full tables. Used once, by one thread.
 */
public final class RetentionScenario implements Scenario {
  private static final int PAYLOAD_BYTES = 1_024;
  private static final int IN_FLIGHT = 1_024;
  private static final double MIB = 1 << 20;
  private static final long POLL_MILLIS = 20;
  private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(2);

  private final long keptBytes;
  private final int producers;
  private final int subscriptions;
  private final List<Observation> observations = new ArrayList<>();

  /**
   * Creates the scenario with 1 GiB of retention, and the maximum numbers of producers and
   * subscriptions.
   */
  public RetentionScenario() {
    this(1L << 30, 150_000, 1_000);
  }

  RetentionScenario(long keptBytes, int producers, int subscriptions) {
    this.keptBytes = keptBytes;
    this.producers = producers;
    this.subscriptions = subscriptions;
  }

  /** Accumulates the measurement intervals of one kind of log. */
  private static final class Turns {
    final Histogram latencies = new Histogram(3);
    long appends;
    long nanos;
    long largestDirectory;

    void take(LocalCluster cluster, Duration duration) throws Exception {
      try (AppendRun load = load(cluster)) {
        load.warmUp(duration.dividedBy(10));
        AppendRun.Window window = load.measure(() -> watch(cluster, duration));
        load.stop();
        latencies.add(window.latencies());
        appends += window.acknowledged();
        nanos += window.used().nanos();
      }
    }

    private void watch(LocalCluster cluster, Duration duration) throws InterruptedException {
      long end = System.nanoTime() + duration.toNanos();
      for (int poll = 0; System.nanoTime() - end < 0; poll++) {
        largestDirectory =
            Math.max(
                largestDirectory,
                Directories.size(cluster.directory(poll % Contender.REPLICAS).toFile()));
        Thread.sleep(POLL_MILLIS);
      }
    }

    FigureMap figures() {
      return new FigureMap()
          .put("appends/s", FigureMap.perSecond(appends, nanos))
          .putPercentiles(latencies)
          .put("largest directory MiB", largestDirectory / MIB);
    }
  }

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    LogOptions options =
        LogOptions.builder()
            .retention(Retention.ofMinBytes(keptBytes).withHeldBytes(0))
            .maxProducers(producers)
            .build();
    try (LocalCluster cluster =
        new LocalCluster(setting.directory().resolve("kept"), 1, List.of(), options)) {
      new Turns().take(cluster, setting.warmUp());
      compare(cluster, setting);
      emptyUntrimmedFollower(setting);
      emptyFollower(cluster, setting, "one producer");
      fillTables(cluster.log(cluster.awaitLeader(LocalCluster.LOG)));
      // Collect garbage before measuring. With all nodes in one JVM, the first GC after filling the
      // tables takes longer than an election timeout.
      System.gc();

      emptyFollower(cluster, setting, producers + " producers");
    }
    return observations;
  }

  /**
   * Alternates between the log with retention and an unbounded log. Each unbounded turn is shorter
   * and uses a new log, so that it does not fill the disk.
   */
  private void compare(LocalCluster cluster, Setting setting) throws Exception {
    Turns kept = new Turns();
    Turns unbounded = new Turns();
    long heapBefore = MemoryUse.afterCollection().heapBytes();
    Path scratch = setting.directory().resolve("unbounded");
    while (kept.nanos < setting.sustained().toNanos()) {
      try (LocalCluster other = new LocalCluster(scratch, 1)) {
        unbounded.take(other, setting.duration().dividedBy(3));
      }
      kept.take(cluster, setting.duration());
      Directories.delete(scratch);
    }
    long heapAfter = MemoryUse.afterCollection().heapBytes();
    observations.add(setting.observed("unbounded", unbounded.figures()));
    observations.add(
        setting.observed(
            "with retention",
            kept.figures()
                .put("heap before MiB", heapBefore / MIB)
                .put("heap after MiB", heapAfter / MIB)));
  }

  /**
   * Measures the baseline: a wiped follower fetches the same amount of data from an untrimmed log,
   * which needs no snapshot.
   */
  private void emptyUntrimmedFollower(Setting setting) throws Exception {
    Path scratch = setting.directory().resolve("unbounded");
    try (LocalCluster cluster = new LocalCluster(scratch, 1);
        AppendRun load = load(cluster)) {
      cluster.awaitEnd(0, keptBytes / PAYLOAD_BYTES);
      catchUp(cluster, load, setting, "unbounded");
    }
    Directories.delete(scratch);
  }

  private void emptyFollower(LocalCluster cluster, Setting setting, String tables)
      throws Exception {
    try (AppendRun load = load(cluster)) {
      load.warmUp(setting.duration().dividedBy(2));
      observations.add(
          setting.observed(
              tables + ", healthy", new FigureMap().putLoad(load.measure(setting.duration()))));
      catchUp(cluster, load, setting, tables);
    }
  }

  private void catchUp(LocalCluster cluster, AppendRun load, Setting setting, String tables)
      throws Exception {
    RaftLog leader = cluster.log(cluster.awaitLeader(LocalCluster.LOG));
    int node = cluster.awaitFollower();
    cluster.close(node);
    Directories.delete(cluster.directory(node));
    long start = leader.status().startOffset();
    cluster.open(node);
    AppendRun.Window window = load.measure(() -> awaitReady(cluster.log(node)));
    long fetched = (cluster.log(node).status().endOffset() - start) * PAYLOAD_BYTES;
    load.stop();
    observations.add(
        setting.observed(
            tables + ", an empty follower catches up",
            new FigureMap()
                .putLoad(window)
                .put("trimmed MiB", start / MIB * PAYLOAD_BYTES)
                .put("until it is ready, ms", FigureMap.millis(window.used().nanos()))
                .put(
                    "MiB/s of progress",
                    FigureMap.perSecond(fetched, window.used().nanos()) / MIB)));
  }

  private static void awaitReady(RaftLog log) throws InterruptedException {
    long end = System.nanoTime() + CATCH_UP_LIMIT.toNanos();
    while (!log.status().isReady()) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("the follower has not caught up: " + log.status());
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private void fillTables(RaftLog log) throws InterruptedException {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < subscriptions; i++) {
      calls.add(log.subscription("subscription-" + i));
    }
    calls.forEach(CompletableFuture::join);
    for (int i = 1; i < producers; i++) {
      String id = "producer-" + i;
      calls.add(log.whenRoom(() -> log.append(id, 0, new byte[1])));
    }
    calls.forEach(CompletableFuture::join);
  }

  private static AppendRun load(LocalCluster cluster) throws Exception {
    AppendRun load =
        new AppendRun(cluster.producer(LocalCluster.LOG), new Payloads(PAYLOAD_BYTES), IN_FLIGHT);
    load.start();
    return load;
  }
}
