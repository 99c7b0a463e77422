package io.raftlog.benchmarks.scenario;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftlog.LogOptions;
import io.raftlog.Retention;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.AppendRun;
import io.raftlog.micrometer.RaftLogMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Measures the throughput cost of metrics. One load runs throughout, while the nodes are repeatedly
 * bound to a Prometheus registry and unbound. Each block measures four intervals, with metrics off,
 * on, on and off, so that drift in the host's speed cancels out.
 */
public final class MetricsScenario implements Scenario {
  private static final Duration TURN = Duration.ofMillis(100);

  /** The wait after metrics are switched on or off, which lets the appends in flight complete. */
  private static final Duration SETTLING = Duration.ofMillis(25);

  private static final LogOptions OPTIONS =
      LogOptions.builder().retention(Retention.ofMinBytes(256L << 20)).build();

  /** The appends per second in one block, without and with metrics. */
  private record Block(double without, double with) {}

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    MeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    List<Block> blocks = new ArrayList<>();
    try (LocalCluster cluster = new LocalCluster(setting.directory(), 1, List.of(), OPTIONS);
        AppendRun load =
            new AppendRun(cluster.producer(LocalCluster.LOG), new Payloads(100), 1_024)) {
      List<RaftLogMetrics> binders =
          IntStream.range(0, Contender.REPLICAS)
              .mapToObj(cluster::node)
              .map(RaftLogMetrics::new)
              .toList();
      load.start();
      long warmUp = setting.warmUp().dividedBy(TURN) / 4;
      long measured = Math.max(2, setting.duration().dividedBy(TURN) / 2);
      for (long block = -warmUp; block < measured; block++) {
        double before = rate(load);
        binders.forEach(binder -> binder.bindTo(registry));
        Thread.sleep(SETTLING.toMillis());
        double with = (rate(load) + rate(load)) / 2;
        binders.forEach(RaftLogMetrics::close);
        Thread.sleep(SETTLING.toMillis());
        double after = rate(load);
        if (block >= 0) {
          blocks.add(new Block((before + after) / 2, with));
        }
      }
      load.stop();
    }
    return List.of(setting.observed("100 B, 1,024 in flight", compare(blocks)));
  }

  private static double rate(AppendRun load) throws InterruptedException {
    long startNanos = System.nanoTime();
    long before = load.acknowledged();
    Thread.sleep(TURN.toMillis());
    return FigureMap.perSecond(load.acknowledged() - before, System.nanoTime() - startNanos);
  }

  /**
   * Computes the cost of metrics from the ratio of the mean rates, with the standard error of that
   * ratio.
   */
  private static FigureMap compare(List<Block> blocks) {
    int count = blocks.size();
    double without = blocks.stream().mapToDouble(Block::without).sum() / count;
    double with = blocks.stream().mapToDouble(Block::with).sum() / count;
    double ratio = with / without;
    double squares =
        blocks.stream().mapToDouble(b -> Math.pow(b.with() - ratio * b.without(), 2)).sum();
    double error = Math.sqrt(squares / (count - 1) / count) / without;
    System.err.printf(
        Locale.ROOT,
        Progress.MARK + "with metrics / without: %.4f, standard error %.4f, %d blocks%n",
        ratio,
        error,
        count);
    return new FigureMap()
        .put("without, appends/s", without)
        .put("with, appends/s", with)
        .put("cost, %", 100 * (1 - ratio))
        .put("standard error, %", 100 * error);
  }
}
