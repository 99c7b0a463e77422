package io.raftlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Consistency;
import io.raftlog.ReadOptions;
import io.raftlog.simulation.clients.LogClients;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.Links;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.Trace;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadDuringSnapshotTest {
  private static final String LOG = "log0";

  private final World world =
      new World(SmallClusters.three(), new SeededRandom(1), new Trace(null));
  private final Cluster cluster = new Cluster(world);
  private final LogClients clients = new LogClients(world, LOG, cluster.nodes());

  @Test
  void shouldDelayALinearizableReadUntilTheSnapshotIsRestored() {
    cluster.nodes().forEach(SimulatedNode::start);
    runTimeouts(10);
    ReplicaProcess first = cluster.nodes().get(0).process();
    int behind = cluster.nodes().get(1).process().leads() ? 2 : 1;
    ReplicaProcess follower = cluster.nodes().get(behind).process();
    Links links = cluster.network().links();
    links.starve(behind);
    clients.appendOne("a");
    runTimeouts(1);
    long committed = cluster.committed(LOG).lastIndex();
    ReadOptions options =
        ReadOptions.DEFAULT
            .withConsistency(Consistency.LINEARIZABLE)
            .withTimeout(Duration.ofHours(1));
    CompletableFuture<Long> tablesIndex =
        follower
            .replica(LOG)
            .reader()
            .read(0, options, follower.nowNanos())
            .handle((result, trimmed) -> follower.tablesIndex(LOG));
    runTimeouts(1);

    links.cutWhere((from, to) -> from == behind || to == behind);
    clients.appendOne("b");
    var unused = first.replica(LOG).trims().trimBefore(1, first.nowNanos());
    runTimeouts(130);
    links.feedAll();
    links.healAll();
    runTimeouts(10);

    assertThat(world.counters.of("snapshot.installed")).isOne();
    assertThat(tablesIndex.getNow(-1L)).isGreaterThanOrEqualTo(committed);
  }

  private void runTimeouts(int count) {
    world.queue.runUntil(world.now() + count * world.settings.replica().electionTimeoutNanos());
    world.check();
  }
}
