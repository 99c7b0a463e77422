package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.ElasticCluster.thrown;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Changes logs and members at random, while nodes are partitioned and restarted and changes are
 * cancelled. Unlike the replica simulator, this test runs the catalog and its threads. Use {@code
 * -Dchaos.seed} and {@code -Dchaos.rounds} to vary or extend the run.
 */
@Tag("long")
class ClusterChaosTest {
  private final SplittableRandom random = new SplittableRandom(Long.getLong("chaos.seed", 1));
  private final ElasticCluster cluster = new ElasticCluster();

  /** The expected number of records in each log. */
  private final Map<String, Long> records = new TreeMap<>(Map.of(TestCluster.LOG, 0L));

  private List<String> members = List.of("a", "b", "c");

  @Test
  void shouldKeepEveryRecordAndFinishEveryChange() {
    try (cluster) {
      cluster.bootstrap("a", "b", "c");
      for (int round = 0; round < Integer.getInteger("chaos.rounds", 5); round++) {
        runRound("n" + round);
      }
    }
  }

  private void runRound(String fresh) {
    String staying = any(cluster.voters(any(members)));
    List<String> running = new ArrayList<>(members);
    cluster.startEmpty(fresh, staying);
    running.add(fresh);
    List<String> others = members.stream().filter(id -> !id.equals(staying)).toList();
    CompletableFuture<Void> change = change(cluster.members(any(members)), fresh, others);
    for (int step = 0; step < 4; step++) {
      disturb(staying, any(running));
      records.replaceAll(
          (log, count) -> {
            TestCluster.assertAppended(
                count, get(cluster.create(staying, log).append("p", count, bytes("x"))));
            return count + 1;
          });
    }
    Throwable failure = thrown(change);
    if (failure != null) {
      assertThat(failure).hasMessageFindingMatch("cancelled|closed|removed");
      get(cluster.members(staying).cancel());
    }
    // a no-op that brings this node's member list up to date
    get(cluster.node(staying).deleteLog("none"));
    members =
        cluster.status(staying).members().stream().map(member -> member.node().value()).toList();
    running.stream().filter(id -> !members.contains(id)).forEach(cluster::stop);
    cluster.awaitReady();
    members.forEach(this::checkLogs);
  }

  private CompletableFuture<Void> change(Members caller, String fresh, List<String> others) {
    return switch (others.isEmpty() ? 0 : others.size() >= 4 ? 4 : random.nextInt(6)) {
      case 0 -> caller.add(fresh, "at-" + fresh);
      case 1 -> caller.addLearner(fresh, "at-" + fresh);
      case 2, 3 -> caller.replace(any(others), fresh, "at-" + fresh);
      default -> caller.remove(any(others));
    };
  }

  private void disturb(String caller, String victim) {
    LockSupport.parkNanos(random.nextLong(150_000_000)); // hit a random step of the change
    String log = "t" + random.nextInt(4);
    switch (random.nextInt(10)) {
      case 0 -> get(cluster.members(caller).cancel());
      case 1, 2, 3 -> {
        cluster.network.isolate(new NodeId(victim));
        cluster.stop(victim);
        cluster.network.heal();
        cluster.start(victim);
      }
      case 4, 5 -> {
        get(cluster.node(caller).deleteLog(log));
        records.remove(log);
      }
      default -> records.putIfAbsent(log, 0L);
    }
  }

  private void checkLogs(String member) {
    soon(() -> cluster.node(member).logs().equals(records.keySet()));
    records.forEach(
        (log, count) ->
            assertThat(get(cluster.create(member, log).endOffset(Consistency.LINEARIZABLE)))
                .isEqualTo(count));
  }

  private String any(List<String> ids) {
    return ids.get(random.nextInt(ids.size()));
  }
}
