package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.PreVoteRequest;
import io.raftlog.internal.format.message.PreVoteResponse;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.format.message.TimeoutNow;
import io.raftlog.internal.format.message.VoteRequest;
import io.raftlog.internal.format.message.VoteResponse;
import io.raftlog.internal.raft.Effects.Notice;
import io.raftlog.internal.raft.state.HardState;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the bootstrap election, which must give a log exactly one formation id. */
final class BootstrapTest {
  private static boolean hasEntries(Envelope envelope) {
    return envelope.message() instanceof AppendRequest request && !request.entries().isEmpty();
  }

  /** Three empty nodes; n1 has just been elected, and its write is not durable yet. */
  private static CoreCluster elected() {
    CoreCluster cluster = CoreCluster.of(3).holdTimers().start();
    Server n1 = cluster.server("n1");
    n1.expireTimer();
    assertThat(cluster.runUntil(n1::leads, 100)).isTrue();
    n1.disk().stall();
    return cluster;
  }

  private static void freeTimers(CoreCluster cluster) {
    cluster.allServers().forEach(Server::freeTimer);
  }

  @Test
  @DisplayName("the formation leader's heartbeats get through, its write and its entries do not")
  void shouldBootstrapWhenTheFirstLeaderCrashesBeforeItsWriteIsDurable() {
    CoreCluster cluster = elected();
    cluster.network().clear();
    cluster.network().drop(BootstrapTest::hasEntries);
    cluster.run(300);

    cluster.crash("n1");
    cluster.network().heal();
    cluster.restart("n1");
    freeTimers(cluster);

    cluster.appendAndSettle(1);
  }

  @Test
  @DisplayName("no follower hears of a formation that its leader might still forget")
  void shouldSendNothingWhenBootstrapIsNotDurable() {
    CoreCluster cluster = elected();
    int sent = cluster.network().sent();

    cluster.run(400);
    assertThat(cluster.network().sent()).isEqualTo(sent);

    cluster.server("n1").disk().resume();
    cluster.settle();
  }

  @Test
  @DisplayName("§6.2: a formation leader whose disk hangs gives up like any other")
  void shouldStepDownWhenBootstrapDoesNotBecomeDurable() {
    CoreCluster cluster = elected();

    cluster.run(600);

    assertThat(cluster.server("n1").leads()).isFalse();
    cluster.server("n1").disk().resume();
    freeTimers(cluster);
    cluster.appendAndSettle(1);
  }

  @Test
  @DisplayName("a member that missed the bootstrap joins despite its higher term")
  void shouldJoinWhenItsTermIsHigherThanTheBootstrappedClusters() {
    CoreCluster cluster = CoreCluster.withLogs("1", "1", "1");
    HardState ahead = new HardState(5, new NodeId("n3"), Envelope.UNBOOTSTRAPPED);
    cluster.server("n3").disk().preset(ahead, List.of(), 0);
    cluster.isolate("n3");
    cluster.start().awaitLeader();

    cluster.network().heal();

    assertThat(cluster.runUntil(() -> cluster.server("n3").commitIndex() >= 2, 5_000)).isTrue();
    cluster.settle();
  }

  @Test
  @DisplayName("a node that campaigns just after the bootstrap is not reported as wiped")
  void shouldNotReportAWipedDiskWhenClusterHasJustBootstrapped() {
    LoneCore lone = LoneCore.unbootstrapped(3);
    lone.server().expireTimer();

    lone.receive("n2", new PreVoteResponse(1, 1, false));
    lone.receive("n2", new PreVoteRequest(2, 1, 1, List.of()));

    assertThat(lone.server().notices()).isEmpty();
  }

  @Test
  @DisplayName("a wiped disk is reported once, when a peer addresses the old incarnation")
  void shouldReportAWipedDiskWhenVoterKnowsAnotherIncarnation() {
    LoneCore lone = LoneCore.unbootstrapped(3);
    PreVoteRequest request = new PreVoteRequest(2, 1, 1, List.of());

    lone.receive(LoneCore.envelope("n2", CoreCluster.FORMATION, 1, 9, request));
    lone.receive(LoneCore.envelope("n2", CoreCluster.FORMATION, 1, 9, request));

    assertThat(lone.server().notices())
        .containsExactly(new Notice(Notice.Kind.AWAITING_READMISSION, new NodeId("n2")));
    assertThat(lone.only(PreVoteResponse.class).granted()).isFalse();
  }

  /** Regression: the node adopted the stale formation id, and permanently rejected all others. */
  @Test
  @DisplayName("a request to an earlier incarnation does not set the formation id")
  void shouldNotRememberFormationOfRequestForEarlierIncarnation() {
    LoneCore lone = LoneCore.unbootstrapped(3);

    lone.receive(
        LoneCore.envelope("n2", CoreCluster.FORMATION, 1, 9, lone.append(7, 3, 5, 6, 5, "7")));

    assertThat(lone.server().core().hardState().isBootstrapped()).isFalse();
    lone.advance(1);
    AppendResponse answer = lone.only(AppendResponse.class);
    assertThat(answer.success()).isFalse();
    assertThat(answer.term()).isEqualTo(7);
  }

  @Test
  @DisplayName("all disks are emptied while messages of the lost log are still on their way")
  void shouldBootstrapAgainWhenMessagesOfLostLogArriveLate() {
    CoreCluster lost = CoreCluster.of(3, 1).start();
    lost.appendAndSettle(3);
    lost.network().hold(e -> true);
    lost.run(1_000);
    List<Envelope> late = lost.network().takeHeld();
    assertThat(late).anyMatch(e -> e.message() instanceof AppendRequest);

    CoreCluster cluster = CoreCluster.of(3, 2);
    List.of("n1", "n2", "n3").forEach(cluster::wipe);
    late.forEach(cluster::deliver);
    cluster.run(1);
    late.forEach(cluster::deliver);

    cluster.appendAndSettle(1);
    late.forEach(cluster::deliver);
    cluster.appendAndSettle(1);
    assertThat(cluster.running()).allMatch(s -> s.core().standing() == Standing.VOTER);
  }

  @Test
  @DisplayName("the first election needs every configured member")
  void shouldBootstrapOnlyWhenEveryMemberIsPresent() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.restart("n1");
    cluster.restart("n2");
    cluster.run(20_000);
    assertThat(cluster.leader()).isNull();
    assertThat(cluster.running()).noneMatch(s -> s.core().hardState().isBootstrapped());

    cluster.restart("n3");

    cluster.appendAndSettle(1);
    assertThat(cluster.running()).allMatch(s -> s.core().standing() == Standing.VOTER);
    assertThat(cluster.running().stream().map(s -> s.core().hardState().formation()).distinct())
        .hasSize(1);
  }

  @Test
  @DisplayName("after the bootstrap, a majority can elect a leader")
  void shouldElectWithAMajorityAfterBootstrap() {
    CoreCluster cluster = CoreCluster.of(3).start();
    cluster.settle();

    for (Server server : cluster.running()) {
      server.crash(0);
    }
    cluster.restart("n1");
    cluster.restart("n3");

    cluster.appendAndSettle(1);
  }

  @Test
  @DisplayName("whichever node is wiped, and however many are down, no second cluster bootstraps")
  void shouldNotBootstrapASecondClusterWhenNodesAreWiped() {
    for (List<String> wiped :
        List.of(List.of("n3"), List.of("n2", "n3"), List.of("n1", "n2", "n4", "n5"))) {
      CoreCluster cluster = CoreCluster.of(5).start();
      cluster.appendAndSettle(3);
      cluster.running().forEach(s -> s.crash(0));
      cluster.network().clear();

      wiped.forEach(cluster::wipe);
      cluster.run(20_000);

      assertThat(cluster.leader()).isNull();
      assertThat(cluster.running())
          .allMatch(s -> s.core().hardState().equals(HardState.EMPTY) && s.log().isEmpty());
    }
  }

  @Test
  @DisplayName(
      "a node that remembers the cluster keeps any number of wiped ones from bootstrapping another")
  void shouldNotBootstrapASecondClusterWhenOneNodeRemembers() {
    CoreCluster cluster = CoreCluster.of(3).start();
    cluster.appendAndSettle(3);
    cluster.wipe("n2");
    cluster.wipe("n3");

    cluster.run(20_000);

    assertThat(cluster.leader()).isNull();
    assertThat(cluster.checks().committedIndex()).isEqualTo(4);
    assertThat(cluster.server("n2").notices())
        .extracting(Notice::kind)
        .containsExactly(Notice.Kind.AWAITING_READMISSION);
  }

  @Test
  void shouldNotBootstrapAgainWhenVoteRequestReachesWipedDisk() {
    CoreCluster cluster = CoreCluster.of(3).holdTimers().start();
    Server n1 = cluster.server("n1");
    Server n2 = cluster.server("n2");
    Server n3 = cluster.server("n3");
    // n1 campaigns in term 1, and the responses are delayed.
    cluster
        .network()
        .hold(
            e ->
                e.to().equals(n1.id())
                    && (e.message() instanceof VoteRequest || e.message() instanceof VoteResponse));
    n1.expireTimer();
    cluster.run(50);
    List<Envelope> votes = cluster.network().takeHeld();
    // n3 campaigns in term 2. n2 votes for it, and the request to n1 is delayed.
    n3.expireTimer();
    cluster.run(50);
    List<Envelope> request = cluster.network().takeHeld();
    cluster.network().release(cluster.nanos());
    assertThat(request).hasSize(1);
    // n1 bootstraps. While n3 is partitioned, it may still win term 2, so n1 must not lead.
    cluster.isolate("n3");
    votes.forEach(n1::receive);
    cluster.run(50);
    assertThat(cluster.elect("n1")).isFalse();
    assertThat(n2.core().hardState().isBootstrapped()).isFalse();
    // n1 loses its disk, and then receives the delayed request.
    cluster.wipe("n1").holdTimer();
    cluster.network().heal();
    request.forEach(cluster::deliver);
    cluster.runUntil(n3::leads, 50);

    assertThat(n3.leads()).as("n3 bootstrapped a second log").isFalse();
  }

  @Test
  void shouldNotElectAnOldDiskWithTheVoteOfAnEmptyReplica() {
    CoreCluster cluster = elected();
    Server old = cluster.server("n1");
    cluster.isolate("n1");
    old.completeOneWrite();
    cluster.wipe("n1").holdTimer();
    cluster.network().heal();
    cluster
        .network()
        .drop(e -> e.to().value().equals("n3") && e.message() instanceof AppendRequest);
    assertThat(cluster.elect("n2")).isTrue();
    cluster.appendAndCommit(cluster.server("n2"), 3);

    cluster.swapIn(old);
    old.freeTimer();

    assertThat(cluster.runUntil(old::leads, 10_000)).isFalse();
    cluster.network().heal();
    freeTimers(cluster);
    assertThat(cluster.awaitLeader()).isSameAs(cluster.server("n2"));
  }

  @Test
  void shouldBootstrapAgainWhenOnlyHeartbeatsLeftTheLostDisk() {
    CoreCluster cluster = elected();
    cluster.network().drop(BootstrapTest::hasEntries);
    cluster.server("n1").disk().resume();
    cluster.run(300);

    cluster.wipe("n1");
    cluster.network().heal();
    freeTimers(cluster);

    cluster.appendAndSettle(1);
  }

  @Test
  @DisplayName("the formation leader crashes when its write is durable, and no peer knows of it")
  void shouldBootstrapWhenTheFirstLeaderCrashesAfterItsWrite() {
    CoreCluster cluster = elected();
    cluster.network().drop(e -> true);
    cluster.server("n1").completeOneWrite();
    cluster.run(1);
    cluster.crash("n1");
    cluster.network().heal();
    freeTimers(cluster);

    // The other nodes cannot know whether anything was committed, so they wait for n1.
    cluster.run(10_000);
    assertThat(cluster.leader()).isNull();

    cluster.restart("n1");
    cluster.appendAndSettle(1);
  }

  @Test
  @DisplayName("the bootstrap leader fails after only one follower has its entry")
  void shouldContinueWhenOneFollowerHasTheFormation() {
    CoreCluster cluster = elected();
    cluster.network().drop(e -> e.to().equals(new NodeId("n3")));
    cluster.server("n1").completeOneWrite();
    assertThat(cluster.runUntil(() -> cluster.server("n2").disk().log().size() == 1, 10)).isTrue();
    cluster.crash("n1");
    cluster.network().heal();
    freeTimers(cluster);

    cluster.appendAndSettle(1);
    assertThat(cluster.leader()).isSameAs(cluster.server("n2"));

    cluster.restart("n1");
    cluster.settle();
  }

  @Test
  @DisplayName("the only follower with the first entry crashes before it is durable")
  void shouldBootstrapWhenTheOnlyInformedFollowerLosesItsWrite() {
    CoreCluster cluster = elected();
    cluster.network().drop(e -> e.to().equals(new NodeId("n3")));
    cluster.server("n2").disk().stall();
    cluster.server("n1").completeOneWrite();
    assertThat(cluster.runUntil(() -> cluster.server("n2").log().size() == 1, 10)).isTrue();
    cluster.crash("n1");
    cluster.crash("n2");
    cluster.network().heal();
    cluster.restart("n2");
    freeTimers(cluster);
    cluster.run(5_000);
    assertThat(cluster.leader()).isNull();

    cluster.restart("n1");
    cluster.appendAndSettle(1);
  }

  @Test
  @DisplayName("nodes that were configured with other members refuse each other, and say so")
  void shouldRejectEachOtherWhenMembersDiffer() {
    CoreCluster cluster = CoreCluster.of(4);
    cluster.configure("n1", "n1", "n2", "n3");
    cluster.configure("n2", "n3", "n2", "n1");
    cluster.configure("n3", "n1", "n2", "n3", "n4");
    for (String id : List.of("n1", "n2", "n3")) {
      cluster.restart(id);
    }

    cluster.run(10_000);

    assertThat(cluster.leader()).isNull();
    assertThat(cluster.server("n1").notices())
        .containsExactly(new Notice(Notice.Kind.MEMBERS_DIFFER, new NodeId("n3")));
    assertThat(cluster.server("n3").notices())
        .containsExactlyInAnyOrder(
            new Notice(Notice.Kind.MEMBERS_DIFFER, new NodeId("n1")),
            new Notice(Notice.Kind.MEMBERS_DIFFER, new NodeId("n2")));

    cluster.crash("n3");
    cluster.configure("n3", "n2", "n3", "n1");
    cluster.restart("n3");
    assertThat(cluster.runUntil(() -> cluster.leader() != null, 5_000)).isTrue();
  }

  @Test
  @DisplayName("a node of another formation is not listened to, whatever its term")
  void shouldIgnoreAnotherFormationBeforeLookingAtTerms() {
    LoneCore lone = LoneCore.voter(3, 1, "1");
    UUID other = new UUID(9, 9);
    List<RaftMessage> messages =
        List.of(
            new PreVoteRequest(99, 99, 99, List.of()),
            new VoteRequest(99, 99, 99, true, List.of()),
            new VoteResponse(99, true),
            new AppendRequest(99, 1, 1, 1, 1, false, 0, false, List.of()),
            new AppendResponse(99, 1, false, 0, 0, 0, 0, 0, false, false),
            new TimeoutNow(1));

    messages.forEach(m -> lone.receive(LoneCore.envelope("n2", other, 1, 1, m)));
    lone.advance(10);

    assertThat(lone.sent()).isEmpty();
    assertThat(lone.core().hardState()).isEqualTo(new HardState(1, null, CoreCluster.FORMATION));
    assertThat(lone.server().notices())
        .containsExactly(new Notice(Notice.Kind.FOREIGN_FORMATION, new NodeId("n2")));
  }

  @Test
  @DisplayName("a node without a formation can ask to form one, and nothing else")
  void shouldIgnoreMessagesThatNodesCannotSendBeforeBootstrap() {
    LoneCore lone = LoneCore.voter(3, 1, "1");

    lone.receiveUnbootstrapped("n2", new AppendRequest(99, 1, 0, 0, 0, false, 0, false, List.of()));
    lone.receiveUnbootstrapped("n2", new TimeoutNow(1));
    lone.receiveUnbootstrapped("n2", new VoteRequest(99, 99, 99, true, List.of()));
    lone.advance(1);

    assertThat(lone.core().term()).isEqualTo(1);
    assertThat(lone.sent(VoteResponse.class)).containsExactly(new VoteResponse(1, false));
  }

  @Test
  @DisplayName("a bootstrap election counts only votes of nodes without a formation id")
  void shouldNotCountBootstrappedNodesDuringBootstrap() {
    LoneCore lone = LoneCore.unbootstrapped(3);
    lone.server().expireTimer();

    lone.receiveUnbootstrapped("n2", new PreVoteResponse(0, 1, true));
    lone.receive("n3", new PreVoteResponse(0, 1, true));
    assertThat(lone.role()).isEqualTo(Role.Kind.PRE_CANDIDATE);

    lone.receiveUnbootstrapped("n3", new PreVoteResponse(0, 1, true));
    assertThat(lone.role()).isEqualTo(Role.Kind.CANDIDATE);
    lone.advance(1);
    lone.receiveUnbootstrapped("n2", new VoteResponse(1, true));
    lone.receive("n3", new VoteResponse(1, true));
    assertThat(lone.role()).isEqualTo(Role.Kind.CANDIDATE);
  }

  @Test
  @DisplayName("in any order and at any pace of starts, one cluster bootstraps")
  void shouldBootstrapOnceWhateverTheOrderOfStarts() {
    for (int seed = 1; seed <= 50; seed++) {
      CoreCluster cluster = CoreCluster.of(5, seed);
      for (NodeId id : cluster.ids()) {
        cluster.run(cluster.random().nextLong(700));
        cluster.restart(id.value());
      }
      cluster.awaitLeader(15_000);
      cluster.settle();
    }
  }

  @Test
  @DisplayName("the last vote and a newer term arrive in one round, before the first entry")
  void shouldNotBootstrapWhenDeposedBeforeItsFirstEntry() {
    LoneCore lone = LoneCore.unbootstrapped(3);
    lone.server().expireTimer();
    lone.receiveUnbootstrapped("n2", new PreVoteResponse(0, 1, true));
    lone.receiveUnbootstrapped("n3", new PreVoteResponse(0, 1, true));
    lone.advance(1);
    lone.receiveUnbootstrapped("n2", new VoteResponse(1, true));
    RaftCore core = lone.core();

    core.receive(
        LoneCore.envelope("n3", Envelope.UNBOOTSTRAPPED, 1, 1, new VoteResponse(1, true)), 0);
    assertThat(lone.role()).isEqualTo(Role.Kind.LEADER);
    lone.receiveUnbootstrapped("n3", new PreVoteResponse(2, 2, false));
    lone.advance(1);

    assertThat(core.standing()).isEqualTo(Standing.UNBOOTSTRAPPED);
    lone.receiveUnbootstrapped(
        "n3", new VoteRequest(2, 0, 0, false, core.config().plan().voters()));
    lone.advance(1);
    assertThat(lone.only(VoteResponse.class).granted()).isTrue();
  }
}
