package io.raftlog.benchmarks.scenario;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.admin.AdminServer;
import io.raftlog.benchmarks.comparison.Meter;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.ContenderKind;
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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Measures the rows of the comparison that say what consumer groups and idle logs cost. Used by one
 * thread.
 */
public final class CostRows {
  /** The number of groups in the title of {@link Row#GROUPS}. */
  public static final int GROUPS = 50;

  /** The number of logs in the titles of the other rows. */
  public static final int LOGS = 300;

  private static final int SLICES = 16;
  private static final int PER_SECOND = 100;
  private static final int PAYLOAD_BYTES = 200;
  private static final String TOKEN = "token-of-the-benchmarks";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Meter.Subject SUBJECT =
      Meter.Subject.inThisJvm(ContenderKind.RAFTLOG.label(), null);

  private final LongAdder handled = new LongAdder();
  private final Payloads payloads = new Payloads(PAYLOAD_BYTES);
  private final List<List<ConsumerFeed>> running = new ArrayList<>();
  private final Meter meter;
  private long sent;

  private CostRows(Meter meter) {
    this.meter = meter;
  }

  /** Measures the requested rows, with the given numbers of groups and of idle logs. */
  public static void measure(int groups, int logs, Path directory, Meter meter)
      throws IOException, InterruptedException {
    CostRows rows = new CostRows(meter);
    if (meter.wants(Row.GROUPS)) {
      rows.groups(groups, directory.resolve(Row.GROUPS.label()));
    }
    if (meter.wants(Row.IDLE_GROUPS) || meter.wants(Row.STATUS)) {
      rows.idleGroups(logs, directory.resolve(Row.IDLE_GROUPS.label()));
    }
    if (meter.wants(Row.IDLE_LOGS)) {
      try (LocalCluster cluster =
          new LocalCluster(directory.resolve(Row.IDLE_LOGS.label()), logs)) {
        awaitReady(cluster);
        meter.measure(Row.IDLE_LOGS, SUBJECT, CostRows::idle);
      }
    }
  }

  private void groups(int groups, Path directory) throws IOException, InterruptedException {
    LongAdder syncs = new LongAdder();
    UnaryOperator<NodeStorage> counting = storage -> new SyncCounter(storage, syncs);
    try (LocalCluster cluster =
        new LocalCluster(directory, 1, Collections.nCopies(Contender.REPLICAS, counting))) {
      startGroups(cluster, groups, SLICES);
      Producer producer =
          cluster.log(cluster.awaitLeader(LocalCluster.LOG)).producer("load").join();
      meter.measure(
          Row.GROUPS,
          SUBJECT,
          time -> {
            long appends = time.toMillis() * PER_SECOND / 1_000;
            syncs.reset();
            Map<String, Double> figures = costOfEach(() -> append(producer, appends, groups));
            figures.put(Row.SYNCS, syncs.doubleValue() / Contender.REPLICAS / appends);
            return figures;
          });
      stopGroups();
    }
  }

  /** Appends at a fixed rate, and waits until every group has handled the records. */
  private double append(Producer producer, long appends, int groups) throws InterruptedException {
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

  private void idleGroups(int logs, Path directory) throws IOException, InterruptedException {
    try (LocalCluster cluster = new LocalCluster(directory, logs)) {
      startGroups(cluster, 1, 1);
      if (meter.wants(Row.IDLE_GROUPS)) {
        meter.measure(Row.IDLE_GROUPS, SUBJECT, CostRows::idle);
      }
      if (meter.wants(Row.STATUS)) {
        try (AdminServer admin =
            AdminServer.builder(cluster.node(0))
                .address(FreePorts.HOST + ":0")
                .token(TOKEN)
                .start()) {
          meter.measure(Row.STATUS, SUBJECT, time -> costOfEach(() -> askStatus(admin, time)));
        }
      }
      stopGroups();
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

  private static Map<String, Double> idle(Duration time) throws Exception {
    return costOfEach(
        () -> {
          Thread.sleep(time.toMillis());
          return time.toMillis() / 1e3;
        });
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

  /** Runs work that returns how many units it has done, and returns the cost of one unit. */
  private static Map<String, Double> costOfEach(Callable<Double> work) throws Exception {
    long cpuBefore = ProcessCounters.cpuNanosWithoutCompiler();
    long allocatedBefore = allocatedBytes();
    double units = work.call();
    Map<String, Double> figures = new HashMap<>();
    figures.put(Row.ALLOCATED, (allocatedBytes() - allocatedBefore) / 1e3 / units);
    figures.put(Row.CPU, (ProcessCounters.cpuNanosWithoutCompiler() - cpuBefore) / 1e6 / units);
    return figures;
  }

  /** Unlike {@link ProcessCounters}, includes the handlers' threads that have ended. */
  private static long allocatedBytes() throws JMException {
    return (Long)
        ManagementFactory.getPlatformMBeanServer()
            .getAttribute(
                new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
  }
}
