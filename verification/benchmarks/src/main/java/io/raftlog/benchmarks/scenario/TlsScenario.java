package io.raftlog.benchmarks.scenario;

import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.load.CpuTime;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.JavaProcess;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Appends bursts of 40 MB on three new member processes, without and with TLS. Measures the first
 * burst, as after a rollout, and the bursts after the warm-up.
 */
public final class TlsScenario implements Scenario {
  private static final double BURST_MEGABYTES =
      BurstingMember.BURST_RECORDS * (BurstingMember.RECORD_BYTES / 1e6);

  @Override
  public List<Observation> run(Setting setting) throws IOException, InterruptedException {
    Path plain = Files.createDirectory(setting.directory().resolve("plain"));
    Path secured = Files.createDirectory(setting.directory().resolve("tls"));
    createKeyStore(secured.resolve(BurstingMember.KEY_STORE));
    List<Observation> observations = new ArrayList<>(measure(setting, "plain", plain));
    observations.addAll(measure(setting, "TLS", secured));
    return observations;
  }

  /** Creates one self-signed certificate for all members. */
  private static void createKeyStore(Path file) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(JavaProcess.tool("keytool"), "-genkeypair"));
    command.addAll(
        List.of("-keyalg", "EC", "-dname", "CN=member", "-ext", "SAN=ip:" + FreePorts.HOST));
    command.addAll(List.of("-keystore", file.toString(), "-storepass", BurstingMember.PASSWORD));
    int status = new ProcessBuilder(command).start().waitFor();
    TrialException.unless(status == 0, "keytool failed with status " + status);
  }

  private static List<Observation> measure(Setting setting, String label, Path directory)
      throws InterruptedException {
    JavaProcess jvm =
        JavaProcess.PLAIN.withNativeAccess().with("-Xms512m", "-Xmx512m", CpuTime.JVM_FLAG);
    ProcessCluster cluster =
        new ProcessCluster(
            directory, jvm, BurstingMember.class, Contender.REPLICAS, Console.standard());
    try {
      cluster.startMissing();
      ChildProcess writer = cluster.leader();
      FigureMap cold = appendBursts(cluster, writer, Duration.ZERO);
      appendBursts(cluster, writer, setting.warmUp());
      FigureMap warm = appendBursts(cluster, writer, setting.duration());
      return List.of(
          setting.observed(label + ", cold", cold), setting.observed(label + ", warm", warm));
    } finally {
      cluster.killAll();
    }
  }

  /** Appends one burst, and further bursts until the duration has passed. */
  private static FigureMap appendBursts(
      ProcessCluster cluster, ChildProcess writer, Duration duration) throws InterruptedException {
    List<ProcessHandle> jvms =
        cluster.nodes().stream().map(node -> ProcessHandle.of(node.pid()).orElseThrow()).toList();
    long term = writer.told("term");
    CpuTime before = CpuTime.of(jvms);
    double megabytes = 0;
    do {
      long number = writer.told("done") + 1;
      writer.command(String.valueOf(number));
      cluster.await("burst " + number, () -> writer.told("done") == number);
      megabytes += BURST_MEGABYTES;
    } while (System.nanoTime() - before.atNanos() < duration.toNanos());
    CpuTime after = CpuTime.of(jvms);
    long cpuNanos = after.totalNanos() - before.totalNanos();
    return new FigureMap()
        .put("MB/s", megabytes * FigureMap.perSecond(1, after.atNanos() - before.atNanos()))
        .put("CPU ms per MB and member", FigureMap.millis(cpuNanos) / megabytes / jvms.size())
        .put(
            "compilers' share, %",
            100.0 * (after.compilerNanos() - before.compilerNanos()) / cpuNanos)
        .put("elections", writer.told("term") - term);
  }
}
