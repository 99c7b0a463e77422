package io.raftlog.benchmarks.scenario;

import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.AppendRun;
import io.raftlog.harness.faults.FaultyStorage;
import io.raftlog.spi.NodeStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Measures appends while all nodes have the same speed, and then while each write of one follower's
 * storage takes 20 ms longer.
 */
public final class SlowFollowerScenario implements Scenario {
  private static final Duration DELAY = Duration.ofMillis(20);
  private static final int PAYLOAD_BYTES = 1_024;
  private static final int IN_FLIGHT = 256;

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    List<FaultyStorage> slow = new ArrayList<>();
    List<UnaryOperator<NodeStorage>> storages = new ArrayList<>();
    for (int node = 0; node < Contender.REPLICAS; node++) {
      storages.add(
          storage -> {
            FaultyStorage faulty = new FaultyStorage(storage);
            faulty.delay(Duration.ZERO); // both measurements use the same write path
            slow.add(faulty);
            return faulty;
          });
    }
    try (LocalCluster cluster = new LocalCluster(setting.directory(), 1, storages);
        AppendRun load =
            new AppendRun(
                cluster.producer(LocalCluster.LOG), new Payloads(PAYLOAD_BYTES), IN_FLIGHT)) {
      load.start();
      load.warmUp(setting.warmUp());
      int leader = cluster.awaitLeader(LocalCluster.LOG);
      FigureMap well = new FigureMap().putLoad(load.measure(setting.duration()));
      int node = (leader + 1) % Contender.REPLICAS;
      slow.get(node).delay(DELAY);
      AppendRun.Window window = load.measure(setting.duration());
      long lag = cluster.log(leader).status().endOffset() - cluster.log(node).status().endOffset();
      slow.get(node).delay(Duration.ZERO);
      load.stop();
      return List.of(
          setting.observed("healthy", well),
          setting.observed(
              "one follower 20 ms slower",
              new FigureMap().putLoad(window).put("final lag, records", lag)));
    }
  }
}
