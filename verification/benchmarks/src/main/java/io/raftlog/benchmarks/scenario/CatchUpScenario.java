package io.raftlog.benchmarks.scenario;

import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.AppendRun;
import io.raftlog.harness.Waiting;
import java.util.List;

/**
 * Closes a follower while appends continue, and opens it again. Measures how long it takes to
 * receive the records that the leader had when it was opened, and how the appends are affected.
 */
public final class CatchUpScenario implements Scenario {
  private static final int PAYLOAD_BYTES = 1_024;
  private static final int IN_FLIGHT = 256;
  private static final double BYTES_PER_MEGABYTE = 1e6;

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    try (LocalCluster cluster = new LocalCluster(setting.directory(), 1);
        AppendRun load =
            new AppendRun(
                cluster.producer(LocalCluster.LOG), new Payloads(PAYLOAD_BYTES), IN_FLIGHT)) {
      load.start();
      load.warmUp(setting.warmUp());
      FigureMap before = new FigureMap().putLoad(load.measure(setting.duration()));
      int leader = cluster.awaitLeader(LocalCluster.LOG);
      int node = (leader + 1) % Contender.REPLICAS;
      long had = cluster.log(node).status().endOffset();
      cluster.close(node);
      FigureMap down = new FigureMap().putLoad(load.measure(setting.duration()));
      Waiting.until(
          "a record that the follower lacks",
          Contender.LEADER_LIMIT,
          () -> cluster.log(leader).status().endOffset() > had);
      long missing = cluster.log(leader).status().endOffset() - had;
      AppendRun.Window window = load.measure(() -> catchUp(cluster, node, had + missing));
      load.stop();
      double perSecond = FigureMap.perSecond(missing, window.used().nanos());
      return List.of(
          setting.observed("healthy", before),
          setting.observed("one node down", down),
          setting.observed(
              "it catches up",
              new FigureMap()
                  .putLoad(window)
                  .put("records missing", missing)
                  .put("until it has them, ms", FigureMap.millis(window.used().nanos()))
                  .put("MB/s of them", perSecond * PAYLOAD_BYTES / BYTES_PER_MEGABYTE)));
    }
  }

  private static void catchUp(LocalCluster cluster, int node, long endOffset)
      throws InterruptedException {
    cluster.open(node);
    cluster.awaitEnd(node, endOffset);
  }
}
