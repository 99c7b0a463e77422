package io.raftlog.benchmarks.scenario;

import static io.raftlog.benchmarks.scenario.LocalCluster.LOG;

import io.raftlog.ClusterBackup;
import io.raftlog.LogOptions;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLogNode;
import io.raftlog.benchmarks.contender.AppendTarget;
import io.raftlog.benchmarks.contender.Directories;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import io.raftlog.benchmarks.contender.Seat;
import io.raftlog.benchmarks.load.MemoryUse;
import io.raftlog.harness.JavaProcess;
import io.raftlog.harness.Waiting;
import io.raftlog.internal.shared.ReplicaReport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Measures the recovery of a log with one record in each entry, as a service leaves it that appends
 * at a moderate rate. Rates count the bytes of the payloads.
 */
public final class RecoveryScenario implements Scenario {
  private static final int PAYLOAD_BYTES = 1_000;
  private static final int RECORDS_PER_KEY = 10;
  private static final double MB = 1e6;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** Two records exceed this batch size, so even appends at full speed get an entry each. */
  private static final LogOptions OPTIONS =
      LogOptions.builder().maxPayloadBytes(1_024).maxBatchBytes(2_048).build();

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    List<Observation> observations = new ArrayList<>();
    for (int records : setting.records()) {
      Path directory = setting.directory().resolve("with-" + records);
      try (LocalCluster cluster = new LocalCluster(directory, 1, List.of(), OPTIONS)) {
        fill(cluster, records);
        Seat follower = new Seat(cluster.awaitFollower(), cluster.ports(), directory, false);
        String row = String.format(Locale.ROOT, "%,d records", records);
        observations.add(setting.observed(row, measure(cluster, follower, records)));
      }
    }
    return observations;
  }

  private static void fill(LocalCluster cluster, int records) throws InterruptedException {
    Producer producer = cluster.log(cluster.awaitLeader(LOG)).producer("load").join();
    int keys = Math.max(1, records / RECORDS_PER_KEY);
    AppendTarget keyed =
        AppendTarget.of(
            payload -> {
              String key = "key-" + (ByteBuffer.wrap(payload).getLong() % keys);
              return producer.appendMessages(List.of(Message.of(payload).withTextKey(key)));
            });
    Filling.fill(keyed, new Payloads(PAYLOAD_BYTES), records);
  }

  private static FigureMap measure(LocalCluster cluster, Seat seat, int records) throws Exception {
    FigureMap figures = new FigureMap();
    int follower = seat.replica();
    cluster.close(follower);
    Directories.delete(seat.directory());
    long startNanos = System.nanoTime();
    cluster.open(follower);
    cluster.awaitEnd(follower, records);
    figures.put("copy MB/s", rate(records, startNanos));

    cluster.close(follower);
    startNanos = System.nanoTime();
    try (RaftLogNode node = startIndexing(seat)) {
      Waiting.until(
          "the key index",
          LIMIT,
          () ->
              ReplicaReport.of(node, LOG).keyIndex().filter(index -> index.lag() == 0).isPresent());
      figures.put("key index MB/s", rate(records, startNanos));
    }

    Path backup = seat.cluster().resolve("backup.zip");
    startNanos = System.nanoTime();
    ClusterBackup.export(cluster.node(cluster.awaitLeader(LOG)), backup);
    figures.put("backup MB/s", rate(records, startNanos));

    startNanos = System.nanoTime();
    ClusterBackup.restore(
        RocksDbStorage.at(seat.cluster().resolve("restored")), "restored", "n0", backup);
    figures.put("restore MB/s", rate(records, startNanos));

    measureStart(seat, figures);
    return figures;
  }

  private static double rate(long records, long startNanos) {
    return FigureMap.perSecond(records * PAYLOAD_BYTES, System.nanoTime() - startNanos) / MB;
  }

  /** Starts a member with a key index, and waits until the member is ready. */
  private static RaftLogNode startIndexing(Seat seat) throws InterruptedException {
    RaftLogNode node =
        RaftLogNodes.builder(seat, List.of(LOG), OPTIONS, UnaryOperator.identity())
            .indexKeys(LOG)
            .start();
    Waiting.until("readiness", LIMIT, node::isReady);
    return node;
  }

  private static void measureStart(Seat seat, FigureMap figures) throws Exception {
    List<String> arguments =
        Stream.concat(Stream.of(seat.cluster(), seat.replica()), seat.ports().stream())
            .map(Object::toString)
            .toList();
    Process member =
        JavaProcess.PLAIN
            .withNativeAccess()
            .with("-Xmx256m")
            .running(RecoveryScenario.class.getName(), arguments)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (var output = member.inputReader()) {
      output
          .lines()
          .map(line -> line.split("=", -1))
          .forEach(figure -> figures.put(figure[0], Double.parseDouble(figure[1])));
    }
    if (member.waitFor() != 0) {
      throw new IllegalStateException("the member exited with code " + member.exitValue());
    }
  }

  /** Starts the member {@code DIRECTORY REPLICA PORT...}, and prints the figures of its start. */
  public static void main(String[] arguments) throws InterruptedException {
    List<Integer> ports = Stream.of(arguments).skip(2).map(Integer::valueOf).toList();
    RaftLogNode node =
        startIndexing(
            new Seat(Integer.parseInt(arguments[1]), ports, Path.of(arguments[0]), false));
    System.out.println("start ms=" + ManagementFactory.getRuntimeMXBean().getUptime());
    MemoryUse memory = MemoryUse.afterCollection();
    System.out.println("heap MB=" + (memory.heapBytes() / MB));
    memory.residentBytes().ifPresent(bytes -> System.out.println("resident MB=" + (bytes / MB)));
    node.close();
  }
}
