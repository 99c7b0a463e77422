package io.raftlog.benchmarks.scenario;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.admin.AdminServer;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.ProcessCounters;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.Waiting;
import io.raftlog.spi.NodeStorage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;

/** Measures what consumer groups and idle logs cost. Used once, by one thread. */
public final class CostsScenario implements Scenario {
  private static final int GROUPS = 50;
  private static final int LOGS = 300;
  private static final int SLICES = 16;
  private static final int PER_SECOND = 100;
  private static final int PAYLOAD_BYTES = 200;
  private static final String TOKEN = "token-of-the-benchmarks";
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final LongAdder handled = new LongAdder();
  private final Payloads payloads = new Payloads(PAYLOAD_BYTES);
  private final List<List<ConsumerFeed>> running = new ArrayList<>();
  private final int groups;
  private final int logs;
  private long sent;

  /** Runs work for about the given time, and returns how many units of work it has done. */
  private interface Work {
    double run(Duration time) throws Exception;
  }

  public CostsScenario() {
    this(GROUPS, LOGS);
  }

  CostsScenario(int groups, int logs) {
    this.groups = groups;
    this.logs = logs;
  }

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    List<Observation> observations = new ArrayList<>(List.of(busyGroups(setting)));
    observations.addAll(idleGroups(setting));
    try (LocalCluster cluster = new LocalCluster(setting.directory().resolve("idle-logs"), logs)) {
      awaitReady(cluster);
      String what = "one second of %s idle logs without groups".formatted(logs);
      observations.add(setting.observed(what, costOfEach(setting, CostsScenario::idle)));
    }
    return observations;
  }

  private Observation busyGroups(Setting setting) throws Exception {
    LongAdder syncs = new LongAdder();
    UnaryOperator<NodeStorage> counting = storage -> new SyncCounter(storage, syncs);
    try (LocalCluster cluster =
        new LocalCluster(
            setting.directory().resolve("groups"),
            1,
            Collections.nCopies(Contender.REPLICAS, counting))) {
      startGroups(cluster, groups, SLICES);
      Producer producer =
          cluster.log(cluster.awaitLeader(LocalCluster.LOG)).producer("load").join();
      FigureMap figures =
          costOfEach(
              setting,
              time -> {
                syncs.reset();
                return append(producer, appendsIn(time));
              });
      figures.put(
          "syncs on a member",
          syncs.doubleValue() / Contender.REPLICAS / appendsIn(setting.duration()));
      stopGroups();
      return setting.observed("one append to a log with %s groups".formatted(groups), figures);
    }
  }

  private static long appendsIn(Duration time) {
    return time.toMillis() * PER_SECOND / 1_000;
  }

  /** Appends at a fixed rate, and waits until every group has handled the records. */
  private double append(Producer producer, long appends) throws InterruptedException {
    long startNanos = System.nanoTime();
    for (long i = 0; i < appends; i++) {
      LockSupport.parkNanos(
          startNanos + TimeUnit.SECONDS.toNanos(i) / PER_SECOND - System.nanoTime());
      byte[] key = ("key-" + sent).getBytes(StandardCharsets.UTF_8);
      var unused = producer.append(Message.of(payloads.create(sent++)).withKey(key));
    }
    Waiting.until("the groups to handle all records", LIMIT, () -> handled.sum() >= sent * groups);
    return (double) appends;
  }

  private List<Observation> idleGroups(Setting setting) throws Exception {
    try (LocalCluster cluster =
        new LocalCluster(setting.directory().resolve("idle-groups"), logs)) {
      startGroups(cluster, 1, 1);
      String what = " of %s idle logs with a group each".formatted(logs);
      FigureMap second = costOfEach(setting, CostsScenario::idle);
      FigureMap status;
      try (AdminServer admin =
          AdminServer.builder(cluster.node(0))
              .address(FreePorts.HOST + ":0")
              .token(TOKEN)
              .start()) {
        status = costOfEach(setting, time -> askStatus(admin, time));
      }
      stopGroups();
      return List.of(
          setting.observed("one second" + what, second),
          setting.observed("one status" + what, status));
    }
  }

  /** Starts groups on every log, with a consumer on each member, and waits for their balance. */
  private void startGroups(LocalCluster cluster, int groups, int slices)
      throws InterruptedException {
    awaitReady(cluster);
    ConsumeOptions options = ConsumeOptions.DEFAULT.withSlices(slices);
    for (String log : cluster.node(0).logs()) {
      for (int group = 0; group < groups; group++) {
        String name = "group-" + group;
        running.add(
            IntStream.range(0, Contender.REPLICAS)
                .mapToObj(
                    i -> cluster.log(i, log).consume(name, options, record -> handled.increment()))
                .toList());
      }
    }
    Waiting.until(
        "the groups to be balanced",
        LIMIT,
        () -> running.stream().allMatch(feeds -> isBalanced(feeds, slices)));
  }

  /** Stops the consumers while there is a majority, so that no closing node waits for a commit. */
  private void stopGroups() {
    running.forEach(feeds -> feeds.forEach(ConsumerFeed::close));
    running.forEach(feeds -> feeds.forEach(feed -> feed.stopped().join()));
    running.clear();
  }

  private static boolean isBalanced(List<ConsumerFeed> feeds, int slices) {
    var owned = feeds.stream().mapToInt(feed -> feed.status().slices().size()).summaryStatistics();
    return owned.getSum() == slices && owned.getMax() - owned.getMin() <= 1;
  }

  private static void awaitReady(LocalCluster cluster) throws InterruptedException {
    Waiting.until(
        "the members to be ready",
        LIMIT,
        () -> IntStream.range(0, Contender.REPLICAS).allMatch(i -> cluster.node(i).isReady()));
  }

  private static double idle(Duration time) throws InterruptedException {
    Thread.sleep(time.toMillis());
    return time.toMillis() / 1e3;
  }

  /** Repeats the requests of {@code raftlog status}, and returns the number of repetitions. */
  private static double askStatus(AdminServer admin, Duration time) throws IOException {
    String base = "http://%s:%s/v1/".formatted(FreePorts.HOST, admin.address().getPort());
    long startNanos = System.nanoTime();
    int statuses = 0;
    do {
      for (String route : List.of("status", "groups")) {
        URLConnection request = URI.create(base + route).toURL().openConnection(Proxy.NO_PROXY);
        request.setRequestProperty("Authorization", "Bearer " + TOKEN);
        try (InputStream response = request.getInputStream()) {
          response.transferTo(OutputStream.nullOutputStream());
        }
      }
      statuses++;
    } while (System.nanoTime() - startNanos < time.toNanos());
    return statuses;
  }

  /** Warms up, and returns the cost of one unit of work. */
  private static FigureMap costOfEach(Setting setting, Work work) throws Exception {
    work.run(setting.warmUp());
    long cpuBefore = ProcessCounters.cpuNanosWithoutCompiler();
    long allocatedBefore = allocatedBytes();
    double units = work.run(setting.duration());
    double allocated = (allocatedBytes() - allocatedBefore) / 1e3 / units;
    return new FigureMap()
        .put("CPU ms", (ProcessCounters.cpuNanosWithoutCompiler() - cpuBefore) / 1e6 / units)
        .put("kB allocated", allocated);
  }

  /** Unlike {@link ProcessCounters}, includes the handlers' threads that have ended. */
  private static long allocatedBytes() throws JMException {
    return (Long)
        ManagementFactory.getPlatformMBeanServer()
            .getAttribute(
                new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
  }
}
