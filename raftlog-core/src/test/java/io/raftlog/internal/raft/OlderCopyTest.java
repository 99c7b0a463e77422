package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.DiskReport;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.Lineage;
import io.raftlog.internal.format.message.PreVoteRequest;
import io.raftlog.internal.format.message.PreVoteResponse;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.raft.Effects.Notice;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which voters count as older copies, and how their votes are counted. */
final class OlderCopyTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  /** Creates stopped nodes with the given logs. Those with three entries know that all had them. */
  private static CoreCluster restored(String... logs) {
    CoreCluster cluster = CoreCluster.withLogs(logs);
    cluster.checks().othersArePlayed();
    cluster.allServers().stream()
        .filter(server -> server.disk().log().size() >= 3)
        .forEach(server -> server.disk().presetStoredByAll(3));
    return cluster;
  }

  /** Starts the nodes, and returns whether they elect a leader. */
  private static boolean elects(CoreCluster cluster, String... ids) {
    Stream.of(ids).forEach(cluster::restart);
    return cluster.runUntil(() -> cluster.leader() != null, 10_000);
  }

  @Test
  void shouldWaitForTheAbsentVoterAndNameIt() {
    CoreCluster cluster = restored("1 1", "1 1 1 1 1", "1 1 1");

    assertThat(elects(cluster, "n1", "n3")).isFalse();

    for (Server server : cluster.running()) {
      assertThat(server.core().electionObstacles())
          .isEqualTo(
              new ElectionObstacles(Map.of(N1, ElectionObstacles.Cause.OLDER_COPY), List.of(N2)));
      assertThat(server.notices()).containsExactly(new Notice(Notice.Kind.OLDER_COPY, N1));
    }
    assertThat(elects(cluster, "n2")).isTrue();
    cluster.settle();
    assertThat(cluster.running())
        .allMatch(server -> server.terms().startsWith("1 1 1 1 1"))
        .allMatch(server -> server.core().electionObstacles().equals(ElectionObstacles.NONE));
  }

  @Test
  void shouldNameAMemberWhoseDiskHasNoVote() {
    CoreCluster cluster = restored("1 1 1", "1 1 1", "1 1 1");
    cluster.wipe("n1");

    assertThat(elects(cluster, "n3")).isFalse();

    assertThat(cluster.server("n3").core().electionObstacles().causes())
        .containsExactly(Map.entry(N1, ElectionObstacles.Cause.NO_VOTE));
  }

  @Test
  void shouldElectWithAVoterThatIsOnlyBehind() {
    CoreCluster cluster = restored("1 1 1", "1 1 1 1 1", "1 1 1 1 1");

    assertThat(elects(cluster, "n1", "n3")).isTrue();

    assertThat(cluster.running()).allMatch(server -> server.notices().isEmpty());
  }

  @Test
  void shouldElectWithAnIntactMajorityOfFive() {
    CoreCluster cluster = restored("1 1", "1 1 1", "1 1 1", "1 1 1", "1 1 1");
    assertThat(elects(cluster, "n1", "n2", "n3")).isFalse();

    assertThat(elects(cluster, "n4")).isTrue();
  }

  @Test
  void shouldContinueOnceTheLostVoterStartsEmpty() {
    CoreCluster cluster = restored("1 1", "1 1 1 1 1", "1 1 1");
    assertThat(elects(cluster, "n1", "n3")).isFalse();

    cluster.wipe("n2");

    assertThat(cluster.awaitLeader().id()).isEqualTo(N3);
  }

  @Test
  void shouldNotLetTwoOlderCopiesElectEachOther() {
    CoreCluster cluster = restored("1 1", "1 1", "1 1 1 1");
    assertThat(elects(cluster, "n3", "n2")).isFalse();
    cluster.server("n3").holdTimer();

    assertThat(elects(cluster, "n1")).isFalse();

    cluster.server("n3").freeTimer();
    assertThat(cluster.awaitLeader().id()).isEqualTo(N3);
  }

  @Test
  void shouldCountTheVoteAgainOnceTheCopyHasCaughtUp() {
    CoreCluster cluster = restored("1 1", "1 1 1 1 1", "1 1 1");
    assertThat(elects(cluster, "n1", "n3")).isFalse();
    assertThat(elects(cluster, "n2")).isTrue();
    cluster.settle();

    cluster.crash("n2");

    assertThat(cluster.awaitLeader().id()).isIn(N1, N3);
  }

  @Test
  void shouldStayAnOlderCopyUntilItHasAnEntryOfTheLeadersTerm() {
    LoneCore lone = LoneCore.voter(3, 1, "1 1");
    assertThat(respondsAsOlderCopy(lone, 3)).isTrue();

    lone.receive("n2", lone.append(2, 1, 2, 1, 3, "1 1"));
    assertThat(respondsAsOlderCopy(lone, 3)).isTrue();

    lone.receive("n2", lone.append(2, 2, 4, 1, 3, "1 2"));
    assertThat(respondsAsOlderCopy(lone, 3)).isFalse();
  }

  @Test
  void shouldNotWaitForAnIndexOfAnAbandonedHistory() {
    LoneCore lone = LoneCore.voter(3, 1, "1 1");
    assertThat(respondsAsOlderCopy(lone, 100)).isTrue();

    lone.receive("n2", lone.append(2, 1, 2, 1, 3, "2"));

    assertThat(respondsAsOlderCopy(lone, 3)).isFalse();
  }

  private static boolean respondsAsOlderCopy(LoneCore lone, long storedByAll) {
    Envelope plain =
        LoneCore.envelope(
            "n3", CoreCluster.FORMATION, 1, 1, new PreVoteRequest(3, 3, 1, List.of()));
    lone.sent();
    lone.receive(
        new Envelope(
            plain.from(),
            plain.to(),
            plain.formation(),
            plain.fromIncarnation(),
            plain.toIncarnation(),
            plain.message(),
            0,
            DiskReport.NONE,
            storedByAll,
            Lineage.NONE));
    List<Envelope> responses = lone.sent();
    assertThat(responses).hasSize(1);
    return OlderCopyCheck.isFromOlderCopy(responses.get(0));
  }

  @Test
  void shouldStoreOnlyAnIndexThatAllVotersHave() {
    CoreCluster cluster = CoreCluster.of(3).start();
    cluster.appendAndSettle(2);
    Server leader = cluster.awaitLeader();
    int storedByAll = leader.log().size();
    cluster.crash(leader.id().equals(N1) ? "n2" : "n1");

    cluster.appendAndSettle(3);

    assertThat(cluster.running()).allMatch(server -> server.disk().storedByAll() == storedByAll);
  }

  @Test
  void shouldNotAccuseAnIntactVoterWhosePreVoteArrivesLate() {
    CoreCluster cluster = CoreCluster.of(3).start();
    Server leader = cluster.awaitLeader();
    cluster.appendAndSettle(2);
    cluster.holdTimers();
    List<Server> followers = cluster.running().stream().filter(s -> !s.leads()).toList();
    Server candidate = followers.get(0);
    Server voter = followers.get(1);
    cluster.network().hold(RaftMessage.Kind.PRE_VOTE_RESPONSE);
    cluster.network().cut(leader.id().value(), voter.id().value());
    voter.disconnected(leader.id());
    candidate.expireTimer();
    cluster.run(20);
    List<Envelope> late = cluster.network().takeHeld();
    assertThat(late).anyMatch(e -> ((PreVoteResponse) e.message()).granted());
    cluster.network().heal();
    cluster.appendAndSettle(3);
    cluster.run(500);

    candidate.expireTimer();
    late.forEach(cluster::deliver);
    cluster.run(20);

    assertThat(candidate.notices()).isEmpty();
  }
}
