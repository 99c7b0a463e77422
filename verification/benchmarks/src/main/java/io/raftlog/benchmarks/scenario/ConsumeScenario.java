package io.raftlog.benchmarks.scenario;

import io.raftlog.ConsumeHandler;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.Feed;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.ProcessCounters;
import io.raftlog.harness.Waiting;
import io.raftlog.spi.LogObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures consumer groups: throughput, scaling with slices, handover time, and the cost of idle
 * groups.
 */
public final class ConsumeScenario implements Scenario {
  private static final int PAYLOAD_BYTES = 100;
  private static final int TURNS = 10;
  private static final int SLICES = 16;
  private static final int HANDLER_MILLIS = 5;
  private static final int IDLE_GROUPS = 100;
  private static final double PERCENT = 100;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    List<Observation> observations = new ArrayList<>();
    try (LocalCluster cluster = new LocalCluster(setting.directory(), 1)) {
      long records = setting.records().get(0);
      Filling.fill(cluster.producer(LocalCluster.LOG), new Payloads(PAYLOAD_BYTES), records);
      for (int node = 0; node < Contender.REPLICAS; node++) {
        cluster.awaitEnd(node, records);
      }
      observations.addAll(emptyHandler(setting, cluster.log(0), records));
      observations.add(slowHandler(setting, cluster, 1));
      observations.add(slowHandler(setting, cluster, SLICES));
      observations.add(handover(setting, cluster));
      observations.add(idle(setting, cluster, 0));
      observations.add(idle(setting, cluster, IDLE_GROUPS));
    }
    return observations;
  }

  /**
   * Compares {@code subscribe} with {@code consume}, using a handler that does nothing. The two
   * alternate, and the first half of the passes is the warm-up.
   */
  private static List<Observation> emptyHandler(Setting setting, RaftLog log, long records) {
    long subscribeNanos = 0;
    long consumeNanos = 0;
    for (int turn = -TURNS; turn < TURNS; turn++) {
      String name = "empty" + turn;
      long subscribed = timeToEnd(records, handler -> log.subscribe(StartAt.earliest(), handler));
      long consumed = timeToEnd(records, handler -> log.consume(name, handler::accept));
      subscribeNanos += turn < 0 ? 0 : subscribed;
      consumeNanos += turn < 0 ? 0 : consumed;
    }
    return List.of(
        setting.observed("empty handler, subscribe", rate(TURNS * records, subscribeNanos)),
        setting.observed("empty handler, consume", rate(TURNS * records, consumeNanos)));
  }

  private static long timeToEnd(long records, Function<Consumer<LogRecord>, Feed> start) {
    CompletableFuture<Long> endNanos = new CompletableFuture<>();
    long startNanos = System.nanoTime();
    Feed feed =
        start.apply(
            record -> {
              if (record.offset() == records - 1) {
                endNanos.complete(System.nanoTime());
              }
            });
    long nanos = endNanos.join() - startNanos;
    feed.close();
    return nanos;
  }

  private static FigureMap rate(long records, long nanos) {
    return new FigureMap().put("records/s", FigureMap.perSecond(records, nanos));
  }

  private static Observation slowHandler(Setting setting, LocalCluster cluster, int slices)
      throws InterruptedException {
    List<ConsumerFeed> feeds =
        onEachNode(
            cluster,
            "slow-" + slices,
            ConsumeOptions.DEFAULT.withSlices(slices),
            record -> Thread.sleep(HANDLER_MILLIS));
    Waiting.until(
        "even slices",
        LIMIT,
        () ->
            owned(feeds) == slices
                && feeds.stream()
                    .allMatch(feed -> feed.status().slices().size() >= slices / feeds.size()));
    long before = handled(feeds);
    long startNanos = System.nanoTime();
    Thread.sleep(setting.duration().toMillis());
    FigureMap figures = rate(handled(feeds) - before, System.nanoTime() - startNanos);
    feeds.forEach(Feed::close);
    return setting.observed(
        "handler of %d ms, three instances, %d %s"
            .formatted(HANDLER_MILLIS, slices, slices == 1 ? "slice" : "slices"),
        figures);
  }

  /**
   * Repeatedly closes the node of the active consumer, and measures how long another consumer needs
   * to take over.
   */
  private static Observation handover(Setting setting, LocalCluster cluster)
      throws InterruptedException {
    List<ConsumerFeed> feeds =
        onEachNode(cluster, "handover", ConsumeOptions.DEFAULT, record -> {});
    long longestNanos = 0;
    for (int turn = 0; turn < TURNS; turn++) {
      Waiting.until(
          "an owner and two others",
          LIMIT,
          () ->
              owned(feeds) == 1
                  && IntStream.range(0, feeds.size())
                      .allMatch(node -> cluster.node(node).isReady()));
      int active =
          IntStream.range(0, feeds.size())
              .filter(node -> !feeds.get(node).status().slices().isEmpty())
              .findFirst()
              .orElseThrow();
      ConsumerFeed closing = feeds.get(active);
      long startNanos = System.nanoTime();
      CompletableFuture<Void> closed = CompletableFuture.runAsync(() -> cluster.close(active));
      Waiting.until("the next owner", LIMIT, () -> closing.stopped().isDone() && owned(feeds) == 1);
      longestNanos = Math.max(longestNanos, System.nanoTime() - startNanos);
      closed.join();
      cluster.open(active);
      feeds.set(active, cluster.log(active).consume("handover", record -> {}));
    }
    feeds.forEach(Feed::close);
    return setting.observed(
        "the owner's node is closed, " + TURNS + " times",
        new FigureMap().put("longest ms to the next owner", FigureMap.millis(longestNanos)));
  }

  private static Observation idle(Setting setting, LocalCluster cluster, int groups)
      throws InterruptedException {
    List<ConsumerFeed> feeds = new ArrayList<>();
    ConsumeOptions atEnd = ConsumeOptions.DEFAULT.withStart(StartAt.latest());
    for (int group = 0; group < groups; group++) {
      feeds.addAll(onEachNode(cluster, "idle-" + group, atEnd, record -> {}));
    }
    Waiting.until("an owner for each group", LIMIT, () -> owned(feeds) == groups);
    Thread.sleep(setting.warmUp().toMillis());
    LongAdder writes = new LongAdder();
    Feed observing =
        cluster
            .node(0)
            .observe(
                (log, usage) ->
                    new LogObserver() {
                      @Override
                      public void written(long nanos) {
                        writes.increment();
                      }
                    });
    ProcessCounters before = ProcessCounters.now();
    Thread.sleep(setting.duration().toMillis());
    ProcessCounters used = ProcessCounters.now().minus(before);
    observing.close();
    return setting.observed(
        groups + " idle groups, each on three instances",
        new FigureMap()
            .put("% of one core, all nodes", PERCENT * used.cpuNanos() / used.nanos())
            .put("writes of a node", writes.sum()));
  }

  private static List<ConsumerFeed> onEachNode(
      LocalCluster cluster,
      String name,
      ConsumeOptions options,
      ConsumeHandler<LogRecord> handler) {
    return IntStream.range(0, Contender.REPLICAS)
        .mapToObj(node -> cluster.log(node).consume(name, options, handler))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static int owned(List<ConsumerFeed> feeds) {
    return feeds.stream().mapToInt(feed -> feed.status().slices().size()).sum();
  }

  private static long handled(List<ConsumerFeed> feeds) {
    return feeds.stream().mapToLong(feed -> feed.status().handled()).sum();
  }
}
