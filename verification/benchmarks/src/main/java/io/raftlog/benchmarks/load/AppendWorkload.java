package io.raftlog.benchmarks.load;

import io.raftlog.benchmarks.contender.AppendTarget;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Appends as fast as a contender allows, with a fixed number of appends in flight. Then checks that
 * the replicas have all acknowledged records.
 *
 * @param kind the contender
 * @param round the number of the round, from 1
 * @param flags the flags of this JVM
 * @param steps the loads, which run one after the other on one cluster
 */
public record AppendWorkload(ContenderKind kind, int round, Flags flags, List<Step> steps) {

  private static final double NANOS_PER_MICRO = 1e3;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double BYTES_PER_MEGABYTE = 1e6;

  /**
   * Runs the workload. Blocks.
   *
   * @param directory an empty directory
   * @return the results
   * @throws Exception if the contender fails
   */
  public List<Measurement> run(Path directory) throws Exception {
    long startNanos = System.nanoTime();
    try (Contender contender = kind.create()) {
      contender.start(directory);
      contender.awaitLeader();
      AppendRun.Totals totals = new AppendRun.Totals(0, Set.of(), 0, null);
      Map<Step, AppendRun.Window> windows = new LinkedHashMap<>();
      for (Step step : steps) {
        AppendTarget target = contender.target(step.payloads().isText());
        sayTime(startNanos, "step with " + totals.appended() + " records before it");
        try (AppendRun load =
            new AppendRun(
                target, step.payloads(), step.inFlight(), step.load(), totals.appended())) {
          load.start();
          load.warmUp(step.warmUp());
          if (!step.duration().isZero()) {
            windows.put(step, load.measure(step.duration()));
          }
          totals = sum(totals, load.stop());
        }
      }
      sayTime(startNanos, "audit of " + totals.appended() + " records");
      List<Payloads> payloads = steps.stream().map(Step::payloads).distinct().toList();
      Audit findings = Audit.of(contender, Contender.REPLICAS, payloads, totals);
      sayTime(startNanos, "close");
      List<Measurement> measurements = new ArrayList<>();
      for (var step : windows.entrySet()) {
        measurements.add(measurement(contender, step.getKey(), step.getValue(), totals, findings));
      }
      return measurements;
    }
  }

  private static void sayTime(long startNanos, String what) {
    System.err.println(
        Duration.ofNanos(System.nanoTime() - startNanos).toMillis() + " ms: " + what);
  }

  private static AppendRun.Totals sum(AppendRun.Totals before, AppendRun.Totals step) {
    say(step.firstFailure());
    if (step.unresolved() > 0) {
      throw new IllegalStateException(
          step.unresolved() + " appends without an outcome a minute after the load");
    }
    Set<Long> failed = new HashSet<>(before.failed());
    failed.addAll(step.failed());
    return new AppendRun.Totals(step.appended(), failed, 0, null);
  }

  private static void say(@Nullable Throwable firstFailure) {
    if (firstFailure != null) {
      System.err.println("the first append that failed:");
      firstFailure.printStackTrace();
    }
  }

  private Measurement measurement(
      Contender contender,
      Step step,
      AppendRun.Window window,
      AppendRun.Totals totals,
      Audit findings) {
    ProcessCounters used = window.used();
    Histogram latencies = window.latencies();
    double seconds = used.nanos() / NANOS_PER_SECOND;
    double appends = Math.max(window.acknowledged(), 1);
    int payloadBytes = step.payloads().payloadBytes();
    double payload = appends * payloadBytes;
    return new Measurement(
        kind.label(),
        round,
        payloadBytes,
        step.inFlight(),
        new Client(step.load(), flags),
        contender.description(),
        seconds,
        window.acknowledged(),
        window.acknowledged() / seconds,
        window.acknowledged() * (double) payloadBytes / BYTES_PER_MEGABYTE / seconds,
        latencies.getValueAtPercentile(50) / NANOS_PER_MICRO,
        latencies.getValueAtPercentile(99) / NANOS_PER_MICRO,
        latencies.getValueAtPercentile(99.9) / NANOS_PER_MICRO,
        latencies.getMaxValue() / NANOS_PER_MICRO,
        used.cpuNanos() / NANOS_PER_MICRO / appends,
        used.allocatedBytes() / appends,
        used.gcMillis(),
        divided(used.writtenBytes(), payload),
        divided(used.deviceFlushes(), seconds),
        totals.appended(),
        totals.failed().size(),
        findings.lost(),
        findings.duplicates(),
        findings.foreign());
  }

  private static @Nullable Double divided(OptionalLong dividend, double divisor) {
    return dividend.isPresent() ? dividend.getAsLong() / divisor : null;
  }
}
