package io.raftlog.benchmarks.scenario;

import io.raftlog.LogOptions;
import io.raftlog.Producer;
import io.raftlog.RaftLogNode;
import io.raftlog.Retention;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.table.Table;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * Measures a table: the latency of puts compared with appends, the pause that a snapshot causes,
 * and the takeover time of an election.
 */
public final class TableScenario implements Scenario {
  private static final String SMALL_LOG = LocalCluster.LOG;
  private static final String LARGE_LOG = "log-1";
  private static final String PLAIN_LOG = "log-2";
  private static final int VALUE_BYTES = 100;
  private static final int FILL_BATCH = 500;
  private static final int SNAPSHOTS = 5;
  private static final Duration TURN = Duration.ofMillis(100);

  private final int smallKeys;
  private final int largeKeys;
  private final Duration lease;

  /** Creates the scenario with tables of 10,000 and 100,000 keys, and a one-second lease. */
  public TableScenario() {
    this(10_000, 100_000, Duration.ofSeconds(1));
  }

  TableScenario(int smallKeys, int largeKeys, Duration lease) {
    this.smallKeys = smallKeys;
    this.largeKeys = largeKeys;
    this.lease = lease;
  }

  private record Latencies(Histogram append, Histogram smallPut, Histogram largePut) {}

  @Override
  public List<Observation> run(Setting setting) throws InterruptedException {
    LogOptions options = LogOptions.builder().retention(Retention.NEEDED).build();
    try (LocalCluster cluster = new LocalCluster(setting.directory(), 3, List.of(), options)) {
      hostAndFill(cluster, SMALL_LOG, smallKeys);
      hostAndFill(cluster, LARGE_LOG, largeKeys);
      var unused = takeTurns(cluster, setting.warmUp().dividedBy(3));
      Latencies measured = takeTurns(cluster, setting.duration());
      TableTakeovers takeovers = new TableTakeovers(cluster, setting, lease);
      return List.of(
          setting.observed("append", new FigureMap().putPercentiles(measured.append())),
          setting.observed(
              "put, %,d keys".formatted(smallKeys),
              compare(measured.smallPut(), measured.append())),
          setting.observed(
              "put, %,d keys".formatted(largeKeys),
              compare(measured.largePut(), measured.smallPut())),
          setting.observed(
              "longest put during a snapshot of %,d keys".formatted(largeKeys),
              snapshotPauses(cluster)),
          setting.observed("takeover after `close`", takeovers.afterClose()),
          setting.observed("takeover after `kill -9`", takeovers.afterKill()));
    }
  }

  private static void hostAndFill(LocalCluster cluster, String log, int keys)
      throws InterruptedException {
    for (int node = 0; node < Contender.REPLICAS; node++) {
      Table.host(cluster.node(node), log);
    }
    Table table = atLeader(cluster, log);
    for (int first = 0; first < keys; first += FILL_BATCH) {
      IntStream.range(first, Math.min(keys, first + FILL_BATCH))
          .mapToObj(key -> put(table, key))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /**
   * Runs each kind of call for the given time. Each turn looks up the leader, which balancing may
   * move.
   */
  private Latencies takeTurns(LocalCluster cluster, Duration each) throws InterruptedException {
    Latencies latencies = new Latencies(new Histogram(3), new Histogram(3), new Histogram(3));
    List<Producer> producers =
        IntStream.range(0, Contender.REPLICAS)
            .mapToObj(node -> cluster.log(node, PLAIN_LOG).producer("load-" + node).join())
            .toList();
    for (long turn = 0; turn < each.dividedBy(TURN); turn++) {
      Producer producer = producers.get(cluster.awaitLeader(PLAIN_LOG));
      takeTurn(latencies.append(), () -> producer.append(randomValue()));
      takeTurn(latencies.smallPut(), randomPuts(atLeader(cluster, SMALL_LOG), smallKeys));
      takeTurn(latencies.largePut(), randomPuts(atLeader(cluster, LARGE_LOG), largeKeys));
    }
    return latencies;
  }

  private static void takeTurn(Histogram latencies, Supplier<CompletableFuture<?>> call) {
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < TURN.toNanos()) {
      latencies.recordValue(nanosOf(call));
    }
  }

  /** Measures the longest put during each snapshot, on the member that writes the snapshot. */
  private FigureMap snapshotPauses(LocalCluster cluster) throws InterruptedException {
    Histogram pauses = new Histogram(3);
    for (int i = 0; i < SNAPSHOTS; i++) {
      RaftLogNode node = cluster.node(cluster.awaitLeader(LARGE_LOG));
      Supplier<CompletableFuture<?>> puts = randomPuts(Table.of(node, LARGE_LOG), largeKeys);
      CompletableFuture<?> snapshot = node.findReplicated(LARGE_LOG).orElseThrow().snapshot();
      long longestNanos = 0;
      do {
        longestNanos = Math.max(longestNanos, nanosOf(puts));
      } while (!snapshot.isDone());
      snapshot.join();
      pauses.recordValue(longestNanos);
    }
    return new FigureMap()
        .put("p50 ms", FigureMap.millis(pauses.getValueAtPercentile(50)))
        .put("max ms", FigureMap.millis(pauses.getMaxValue()));
  }

  private static FigureMap compare(Histogram latencies, Histogram previousRow) {
    return new FigureMap()
        .putPercentiles(latencies)
        .put(
            "p50 as % of the previous row",
            100.0 * latencies.getValueAtPercentile(50) / previousRow.getValueAtPercentile(50));
  }

  private static long nanosOf(Supplier<CompletableFuture<?>> call) {
    long startNanos = System.nanoTime();
    call.get().join();
    return System.nanoTime() - startNanos;
  }

  private static Table atLeader(LocalCluster cluster, String log) throws InterruptedException {
    return Table.of(cluster.node(cluster.awaitLeader(log)), log);
  }

  private static Supplier<CompletableFuture<?>> randomPuts(Table table, int keys) {
    return () -> put(table, ThreadLocalRandom.current().nextInt(keys));
  }

  private static CompletableFuture<Table.Result> put(Table table, int key) {
    return table.put("key/" + key, randomValue());
  }

  private static byte[] randomValue() {
    byte[] value = new byte[VALUE_BYTES];
    ThreadLocalRandom.current().nextBytes(value);
    return value;
  }
}
