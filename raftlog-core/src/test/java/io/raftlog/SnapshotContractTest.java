package io.raftlog;

import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static io.raftlog.TrimmedCluster.payload;
import static io.raftlog.TrimmedCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a follower that needs a snapshot, because the entries that it lacks have been trimmed. */
class SnapshotContractTest {
  @Test
  void shouldRestoreProducersAndCommittedOffsetsOnAWipedNode() {
    try (TrimmedCluster cluster = new TrimmedCluster(3, Retention.FOREVER)) {
      cluster.append(cluster.leader(), 100);
      get(get(cluster.leader().subscription("billing")).commit(93));
      get(cluster.leader().trimBefore(90));
      cluster.awaitStored(cluster.nodes.running(), 10);
      String emptied = cluster.follower();
      cluster.nodes.stop(emptied);
      cluster.nodes.wipe(emptied);

      RaftLog log = cluster.nodes.start(emptied).log(TestCluster.LOG);

      cluster.append(log, 5);
      until(() -> log.status().voting());
      assertThat(log.subscriptions()).containsExactly(new SubscriptionStatus("billing", 93, 12));
      assertThat(get(log.append("p", 3, payload(3))).offset()).isEqualTo(3);
      cluster.restartAll();
      cluster.append(cluster.leader(), 1);
      cluster.assertAllBeginAt(90);
    }
  }

  @Test
  void shouldNotReportAnAppendAsMissingIfItMayBeInSkippedEntries() {
    try (TrimmedCluster cluster = new TrimmedCluster(3, Retention.FOREVER)) {
      String cut = cluster.follower();
      List<String> others = cluster.nodes.others(cut);
      Producer first = get(cluster.nodes.log(cut).producer("q"));
      cluster.nodes.network.rule(
          (from, to, frame) ->
              to.value().equals(cut) && frame.bodyBytes() > 0
                  ? ChaosNetwork.Fate.DROP
                  : ChaosNetwork.Fate.DELIVER);
      CompletableFuture<AppendResult> append = first.append(new byte[100_000]);
      RaftLog other = cluster.nodes.log(others.get(0));
      until(() -> other.status().endOffset() == 1);
      cluster.nodes.network.isolate(cut);
      get(other.producer("q"));
      get(other.trimBefore(1));
      cluster.awaitStored(others, 0);

      cluster.nodes.network.heal();

      // a fencing error would imply that it was not stored
      failure(append, AppendOutcomeUnknownException.class);
    }
  }

  @Test
  void shouldWorkWithAStorageThatIgnoresTrims() {
    try (TrimmedCluster cluster = new TrimmedCluster(3, Retention.FOREVER)) {
      cluster.append(cluster.leader(), 10);
      String away = cluster.follower();
      cluster.nodes.stored(away).ignoreTrims();
      cluster.nodes.stop(away);
      cluster.append(cluster.leader(), 90);
      get(cluster.leader().trimBefore(90));
      cluster.awaitStored(cluster.nodes.running(), 10);

      cluster.nodes.start(away);

      cluster.assertAllBeginAt(90);
      cluster.restartAll();
      cluster.append(cluster.leader(), 1);
      cluster.assertAllBeginAt(90);
    }
  }
}
