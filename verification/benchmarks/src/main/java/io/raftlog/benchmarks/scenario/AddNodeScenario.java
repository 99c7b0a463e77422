package io.raftlog.benchmarks.scenario;

import io.raftlog.LogOptions;
import io.raftlog.Members;
import io.raftlog.RaftLogNode;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import io.raftlog.benchmarks.contender.Seat;
import io.raftlog.benchmarks.load.AppendRun;
import io.raftlog.benchmarks.load.AppendRun.Window;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Measures appends while a fourth node is added. The node first catches up as a learner and then
 * becomes a voter, so that each step is measured separately. A fourth replica competes for this
 * host's resources even after it has caught up; the row for four voters shows that cost.
 */
public final class AddNodeScenario implements Scenario {
  private static final String NEW_NODE = "n" + Contender.REPLICAS;
  private static final int PAYLOAD_BYTES = 1_024;
  private static final int IN_FLIGHT = 256;

  /**
   * The timeout of a membership change. Without it, the load would fill the disk if a change hung.
   */
  private static final long LIMIT_SECONDS = 120;

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    try (LocalCluster cluster = new LocalCluster(setting.directory(), 1)) {
      Seat seat = cluster.spareSeat();
      try (RaftLogNode added =
              RaftLogNodes.start(
                  seat, List.of(LocalCluster.LOG), LogOptions.DEFAULT, UnaryOperator.identity());
          AppendRun load =
              new AppendRun(
                  cluster.producer(LocalCluster.LOG), new Payloads(PAYLOAD_BYTES), IN_FLIGHT)) {
        Members members = cluster.node(0).members();
        String address = RaftLogNodes.address(seat, seat.replica());
        load.start();
        load.warmUp(setting.warmUp());
        Window before = load.measure(setting.duration());
        long missing = load.acknowledged();
        Window learning = load.measure(() -> finish(members.addLearner(NEW_NODE, address)));
        long lag =
            cluster.log(0).status().endOffset() - added.log(LocalCluster.LOG).status().endOffset();
        Window switching = load.measure(() -> finish(members.add(NEW_NODE, address)));
        Window after = load.measure(setting.duration());
        AppendRun.Totals totals = load.stop();
        return List.of(
            setting.observed("three voters", compared(before, before)),
            setting.observed(
                "a fourth node catches up",
                compared(learning, before)
                    .put("records missing", missing)
                    .put("final lag, records", Math.max(0, lag))),
            setting.observed("it becomes a voter", compared(switching, before)),
            setting.observed(
                "four voters",
                compared(after, before)
                    .put("failed", totals.failed().size() + totals.unresolved())));
      }
    }
  }

  private static void finish(CompletableFuture<Void> change) {
    change.orTimeout(LIMIT_SECONDS, TimeUnit.SECONDS).join();
  }

  private static FigureMap compared(Window window, Window before) {
    return new FigureMap()
        .putLoad(window)
        .put("% of before", 100 * rate(window) / rate(before))
        .put("lasted ms", FigureMap.millis(window.used().nanos()));
  }

  private static double rate(Window window) {
    return FigureMap.perSecond(window.acknowledged(), window.used().nanos());
  }
}
