package io.raftlog.benchmarks.footprint;

import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.failover.Failover;
import io.raftlog.benchmarks.footprint.FootprintMain.Request;
import io.raftlog.harness.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Measures the resource use of a raftlog member, by running three replicas in separate processes.
 * The first process also generates the load, so memory, threads and idle CPU time are averaged over
 * the other two. Requires Linux.
 */
public final class Footprint {
  private static final Duration BESIDE_IDLE = Duration.ofMinutes(10);

  private Footprint() {}

  /** Returns figures by name. Processor time is measured in the second half of the idle time. */
  public static Map<String, Double> measure(
      Path directory, Duration idle, Failover.Launcher launcher)
      throws IOException, InterruptedException {
    List<Integer> ports = FreePorts.find(Contender.REPLICAS);
    List<Process> all = new ArrayList<>();
    try {
      for (int i = 0; i < Contender.REPLICAS; i++) {
        List<String> arguments = new ArrayList<>(List.of(directory.toString(), String.valueOf(i)));
        ports.forEach(port -> arguments.add(port.toString()));
        Process process = launcher.launch(arguments);
        all.add(process);
        CompletableFuture.delayedExecutor(idle.plus(BESIDE_IDLE).toSeconds(), TimeUnit.SECONDS)
            .execute(process::destroyForcibly);
      }
      return figures(all, idle.dividedBy(2));
    } finally {
      for (Process process : all) {
        process.destroyForcibly().waitFor();
      }
    }
  }

  private static Map<String, Double> figures(List<Process> all, Duration window)
      throws IOException, InterruptedException {
    List<Process> client = all.subList(0, 1);
    List<Process> others = all.subList(1, all.size());
    Map<String, Double> figures = new LinkedHashMap<>();
    double bareThreads = ask(all, Request.THREADS);
    double bare = ask(all, Request.BESIDE_HEAP_MIB);
    long began = System.nanoTime();
    ask(all, Request.START);
    ask(client, Request.APPEND);
    figures.put("start to first append, s", (System.nanoTime() - began) / 1e9);
    double started = ask(others, Request.BESIDE_HEAP_MIB);
    ask(client, Request.LOAD);
    figures.put("added threads", ask(others, Request.THREADS) - bareThreads);
    Thread.sleep(window.toMillis());
    double cpu = ask(others, Request.CPU_NANOS);
    began = System.nanoTime();
    Thread.sleep(window.toMillis());
    figures.put(
        "idle, % of a core",
        100 * (ask(others, Request.CPU_NANOS) - cpu) / (System.nanoTime() - began));
    figures.put("off-heap MiB: JVM alone", bare);
    figures.put("started", started);
    figures.put("after load", ask(others, Request.BESIDE_HEAP_MIB));
    figures.put("live heap MiB", ask(others, Request.HEAP_MIB));
    return figures;
  }

  /**
   * Sends a request to all the given processes concurrently, and returns the mean of their
   * responses.
   */
  private static double ask(List<Process> processes, Request request) throws IOException {
    for (Process process : processes) {
      process.outputWriter().append(request + "\n").flush();
    }
    double sum = 0;
    for (Process process : processes) {
      String answer =
          process
              .inputReader()
              .lines()
              .filter(line -> line.startsWith(FootprintMain.MARK))
              .findFirst()
              .orElseThrow(() -> new IOException("a replica has ended at " + request));
      sum += Double.parseDouble(answer.substring(FootprintMain.MARK.length()));
    }
    return sum / processes.size();
  }
}
