package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.scenario.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/**
 * Runs the workload {@code pipeline} for one contender, with the clients in this JVM. Used by one
 * thread.
 */
public final class Pipeline {
  /** The workload's label. */
  public static final String LABEL = "pipeline";

  /** The contenders that can run this workload. */
  public static final List<ContenderKind> KINDS =
      List.of(ContenderKind.RAFTLOG, ContenderKind.KAFKA_FLUSH, ContenderKind.KAFKA);

  /** The name prefix of the figures that are measured with {@code linger.ms=0}. */
  public static final String NO_LINGER = "`linger.ms=0`, ";

  /** The figure that counts the warm-ups whose last rates still varied. */
  public static final String UNSTEADY = "warm-ups that ended before the rate was steady";

  /** The figure that counts lost and reordered records. */
  public static final String WRONG = "wrong";

  private static final int FILL_IN_FLIGHT = 8_192;
  private static final Duration LIVE_PASS = Duration.ofSeconds(8);
  private static final Path LOOPBACK_BYTES = Path.of("/sys/class/net/lo/statistics/tx_bytes");

  /** The parts of the workload. */
  public enum Part {
    /** Throughput with 1,024 appends in flight. */
    LIVE,
    /** Latency and CPU time at 500 records a second. */
    LATENCY,
    /** A backlog with one consumer and with eight. */
    BACKLOG,
    /**
     * For raftlog only: a quarter-size backlog with 8 and 32 consumers, and a backlog of 2.5 times
     * the size with 8 consumers.
     */
    SCALING
  }

  /**
   * What to measure.
   *
   * @param backlog the number of records in the backlog
   * @param warmUp the duration of the live warm-up; later warm-ups get a part of it
   * @param duration the minimum time of each measurement
   */
  public record Plan(
      List<Part> parts, int backlog, Payloads payloads, Duration warmUp, Duration duration) {}

  private final Plan plan;
  private final Servers servers;
  private final Clients clients;
  private final Map<String, Double> figures = new LinkedHashMap<>();
  private volatile Arrivals arrivals = new Arrivals();
  private long wrong;
  private int unsteady;

  private Pipeline(Plan plan, Servers servers, Clients clients) {
    this.plan = plan;
    this.servers = servers;
    this.clients = clients;
  }

  /** Starts the servers in an empty directory, and returns the figures by name. Blocks. */
  public static Map<String, Double> measure(ContenderKind kind, Plan plan, Path directory)
      throws IOException, InterruptedException {
    boolean scales = kind == ContenderKind.RAFTLOG && plan.parts.contains(Part.SCALING);
    List<String> topics =
        scales
            ? List.of(LiveLoad.TOPIC, "backlog", "small", "large")
            : List.of(LiveLoad.TOPIC, "backlog");
    try (Servers servers = new Servers()) {
      Pipeline run = new Pipeline(plan, servers, servers.start(kind, directory, topics));
      if (plan.parts.contains(Part.LIVE) || plan.parts.contains(Part.LATENCY)) {
        run.live();
      }
      if (plan.parts.contains(Part.BACKLOG)) {
        run.backlog("backlog", plan.backlog, false, 1, 8);
      }
      if (scales) {
        run.backlog("small", plan.backlog / 4, true, 8, 32);
        run.backlog("large", plan.backlog * 5L / 2, true, 8);
      }
      run.put(UNSTEADY, run.unsteady);
      run.put(WRONG, (double) run.wrong);
      return run.figures;
    }
  }

  private void live() throws IOException, InterruptedException {
    LiveLoad load = new LiveLoad(clients, plan.payloads);
    Clients.Group group = clients.group(LiveLoad.TOPIC, LiveLoad.CONSUMERS, load::handle);
    try (group) {
      if (plan.parts.contains(Part.LIVE)) {
        warmUp(plan.warmUp, () -> load.saturate(LIVE_PASS));
        put("live, 1,024 appends in flight, 8 consumers: records/s", load.saturate(plan.duration));
      }
      if (plan.parts.contains(Part.LATENCY)) {
        // Warm up again, because small batches use different code paths than the saturated load.
        load.pace(load.producer, plan.warmUp.dividedBy(2));
        latency("", load, load.producer);
        Optional<Clients.Sender> immediate = clients.producerWithoutLinger(LiveLoad.TOPIC);
        if (immediate.isPresent()) {
          load.pace(immediate.get(), plan.warmUp.dividedBy(10));
          latency(NO_LINGER, load, immediate.get());
        }
      }
    }
    wrong += load.arrivals.skipped();
  }

  private void latency(String prefix, LiveLoad load, Clients.Sender sender)
      throws IOException, InterruptedException {
    long cpuNanos = servers.total(ServerMain.Request.CPU_NANOS);
    long startNanos = System.nanoTime();
    Histogram latencies = load.pace(sender, plan.duration);
    double cores =
        (double) (servers.total(ServerMain.Request.CPU_NANOS) - cpuNanos)
            / (System.nanoTime() - startNanos);
    put(
        prefix + "at 500 records/s: append to handler, p50 ms",
        latencies.getValueAtPercentile(50) / 1e6);
    put(
        prefix + "at 500 records/s: append to handler, p99 ms",
        latencies.getValueAtPercentile(99) / 1e6);
    put(prefix + "at 500 records/s: cores", cores);
  }

  private void backlog(String topic, long records, boolean measuresHeap, int... groupSizes)
      throws IOException, InterruptedException {
    Source source = new Source(plan.payloads, FILL_IN_FLIGHT);
    Clients.Sender producer = clients.producer(topic);
    while (source.sent() < records) {
      source.send(producer);
    }
    source.flush();
    for (int consumers : groupSizes) {
      String name =
          String.format(
              Locale.ROOT,
              "backlog of %,d, %d consumer%s: ",
              records,
              consumers,
              consumers == 1 ? "" : "s");
      try (Clients.Group group =
          clients.group(topic, consumers, payload -> arrivals.add(Arrivals.numberOf(payload)))) {
        if (measuresHeap) {
          // Measure the heap in a separate pass, because the full GCs would distort the rate.
          rewind(group);
          arrivals.await(records / 3);
          put(name + "heap MiB", servers.total(ServerMain.Request.HEAP_BYTES) / (double) (1 << 20));
          finishPass(records);
        } else {
          warmUp(plan.warmUp.dividedBy(4), () -> records / drainSeconds(group, records));
        }
        measurePasses(name, group, records);
      }
    }
  }

  private void measurePasses(String name, Clients.Group group, long records)
      throws IOException, InterruptedException {
    long bytes = loopbackBytes();
    long startNanos = System.nanoTime();
    double seconds = 0;
    long handled = 0;
    do {
      seconds += drainSeconds(group, records);
      handled += records;
    } while (System.nanoTime() - startNanos < plan.duration.toNanos());
    put(name + "records/s", handled / seconds);
    if (bytes >= 0) {
      put(name + "bytes sent per record", (double) (loopbackBytes() - bytes) / handled);
    }
  }

  /**
   * Returns the bytes that all programs have sent over loopback, or -1 on systems other than Linux.
   */
  private static long loopbackBytes() throws IOException {
    return Files.isReadable(LOOPBACK_BYTES)
        ? Long.parseLong(Files.readAllLines(LOOPBACK_BYTES).get(0))
        : -1;
  }

  private double drainSeconds(Clients.Group group, long records) throws InterruptedException {
    rewind(group);
    finishPass(records);
    return arrivals.nanosSinceFirst() / 1e9;
  }

  private void rewind(Clients.Group group) {
    arrivals = new Arrivals();
    group.rewind();
  }

  private void finishPass(long records) throws InterruptedException {
    arrivals.await(records);
    wrong += arrivals.skipped();
  }

  private void warmUp(Duration duration, WarmUp.Pass pass) throws InterruptedException {
    unsteady += WarmUp.run(duration, pass) ? 0 : 1;
  }

  private void put(String name, double value) {
    figures.put(name, value);
    System.err.printf(Locale.ROOT, "%s%s = %,.2f%n", Progress.MARK, name, value);
  }
}
