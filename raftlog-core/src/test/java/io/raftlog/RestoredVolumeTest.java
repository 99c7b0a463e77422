package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.spi.StoredEntry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests what an operator sees after restoring one member from a volume snapshot. */
@Execution(ExecutionMode.CONCURRENT)
final class RestoredVolumeTest {
  private TestCluster cluster = TestCluster.started(3);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldNameTheOlderCopyAndWaitForTheVoterThatHasTheRecords() {
    restoreN1AfterItMissedARecordThatAllHad();

    await()
        .atMost(SOON)
        .untilAsserted(
            () -> {
              assertThat(problem("n3", "n1")).contains("older copy", "Start or reconnect n2.");
              assertThat(problem("n3", "n2")).contains("running on n1", "with a new directory");
              assertThat(problem("n1", "n2")).contains("running on n1", "with a new directory");
            });
    assertThatThrownBy(() -> cluster.node("n3").awaitReady(Duration.ZERO))
        .hasMessageContaining("n1 runs on an older copy");

    cluster.start("n2");
    cluster.awaitLeader();
    get(cluster.log("n3").endOffset(Consistency.LINEARIZABLE));
    assertThat(cluster.readAll("n3")).last().isEqualTo("paid:0=paid");
    assertThat(problem("n3", "n1")).isEmpty();
  }

  @Test
  void shouldContinueOnceTheLostVoterStartsWithANewDisk() {
    restoreN1AfterItMissedARecordThatAllHad();
    await().atMost(SOON).until(() -> problem("n3", "n1").contains("older copy"));

    cluster.wipe("n2");
    cluster.start("n2");

    append("n3", "later");
    await().atMost(SOON).until(cluster.node("n2")::isReady);
  }

  /** Leaves n1 and n3 running. Only n2 has the last record. */
  private void restoreN1AfterItMissedARecordThatAllHad() {
    ChaosDisk snapshot = cluster.disk("n1").snapshot();
    // Each append stores what all voters had stored of the earlier appends.
    for (int i = 0; i < 4; i++) {
      append("n3", "early" + i);
      await().atMost(SOON).until(this::haveAllStoredEverything);
    }
    cluster.stop("n3");
    append("n2", "paid");
    stopAll();
    cluster.restore("n1", snapshot);
    cluster.start("n1");
    cluster.start("n3");
  }

  private boolean haveAllStoredEverything() {
    LogStatus leader = cluster.log(cluster.awaitLeader()).status();
    return leader.role() == LogStatus.Role.LEADER
        && cluster.members().stream().map(id -> cluster.stored(id).lastIndex()).distinct().count()
            == 1
        && leader.peers().stream().allMatch(peer -> peer.behind().orElse(1) == 0);
  }

  @Test
  void shouldStopAFollowerWithAnotherHistoryAtEachStartAndKeepItsData() {
    append("n3", "early");
    stopAll();
    ChaosDisk snapshot = cluster.disk("n1").snapshot();
    commitWithN1And("n2", "paid");
    stopAll();
    cluster.restore("n1", snapshot);
    commitWithN1And("n3", "void");
    List<StoredEntry> kept = cluster.stored("n2").entries();

    for (int start = 0; start < 2; start++) {
      // With this timeout, n2 never campaigns. If it won an election, the other two would stop.
      LogOptions slow = TestCluster.fast().electionTimeout(Duration.ofMinutes(1)).build();
      cluster.put("n2", cluster.builder("n2").log(TestCluster.LOG, slow).start());
      await().atMost(SOON).until(() -> cluster.log("n2").status().failure().isPresent());

      assertThat(cluster.log("n2").status().failure().orElseThrow())
          .contains("different committed entries", "raftlog export")
          .doesNotContain("empty");
      assertThat(cluster.stored("n2").entries()).containsAll(kept);
      append("n3", "after" + start);
      cluster.stop("n2");
    }
  }

  @Test
  void shouldElectNoLeaderBetweenTwoHistoriesOfOneTerm() {
    forkTheHistory();
    // After a split vote, the two histories have different terms.
    for (int retries = 0; retries < 10 && lastTerm("n2") != lastTerm("n3"); retries++) {
      cluster.close();
      cluster = TestCluster.started(3);
      forkTheHistory();
    }
    assertThat(lastTerm("n2")).isEqualTo(lastTerm("n3"));

    cluster.start("n2");
    cluster.start("n3");

    await()
        .atMost(SOON)
        .until(() -> problem("n3", "n2").contains("other committed entries than n3"));
    assertThat(cluster.log("n3").status().failure()).isEmpty();
  }

  private void forkTheHistory() {
    stopAll();
    ChaosDisk snapshot = cluster.disk("n1").snapshot();
    commitWithN1And("n2", "paid");
    stopAll();
    cluster.restore("n1", snapshot);
    commitWithN1And("n3", "void");
    stopAll();
  }

  private long lastTerm(String node) {
    List<StoredEntry> entries = cluster.stored(node).entries();
    return entries.get(entries.size() - 1).term();
  }

  private void commitWithN1And(String other, String name) {
    cluster.start("n1");
    cluster.start(other);
    // The later appends store the commit of the first.
    for (int i = 0; i < 3; i++) {
      append(other, name + i);
    }
  }

  private void stopAll() {
    cluster.running().forEach(cluster.network::isolate);
    cluster.running().forEach(cluster::stop);
    cluster.network.heal();
  }

  private void append(String node, String text) {
    get(cluster.log(node).append(text, 0, bytes(text)));
  }

  private String problem(String node, String peer) {
    return cluster.log(node).status().peers().stream()
        .filter(status -> status.node().value().equals(peer))
        .findFirst()
        .flatMap(PeerStatus::problem)
        .orElse("");
  }
}
