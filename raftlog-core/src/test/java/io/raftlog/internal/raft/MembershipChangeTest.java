package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.format.message.ReadIndexRequest;
import io.raftlog.internal.raft.state.MemberPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests membership changes by joint consensus (§6, thesis chapter 4). */
final class MembershipChangeTest {
  private final CoreCluster cluster =
      CoreCluster.withLogs("1", "1", "1", "1", "1").holdTimers().start();
  private final Server n1 = cluster.server("n1");
  private final Server n2 = cluster.server("n2");
  private long version = MemberPlan.FIRST_AGREED;

  @Test
  @DisplayName("Ongaro's counter-example: competing single-server changes of two terms")
  void shouldGiveNeitherSideAQuorumWhenTwoChangesCompete() {
    // given: only n5 gets the change that adds n5
    beginWith("n1", "n2", "n3", "n4");
    plan("n1", "n2", "n3", "n4", "n5");
    runUntilN1Has(Membership::isJoint);
    cluster.partition(List.of("n1", "n5"));
    long committed = cluster.checks().committedIndex();

    // when: n2 tries to remove n1, but reaches only a majority of the new voters
    assertThat(cluster.elect("n2")).isTrue();
    cluster.isolate("n4");
    plan("n2", "n3", "n4");
    cluster.run(1_000);

    // then
    assertThat(membership(n2).voterIds()).isEqualTo(ids("n1", "n2", "n3", "n4"));
    assertThat(cluster.checks().committedIndex()).isEqualTo(committed);
    cluster.network().mendBoth("n1", "n4");
    assertThat(cluster.elect("n1")).as("learns the term of n4").isFalse();
    assertThat(cluster.elect("n1")).as("has a majority of only its new voters").isFalse();
    healAndAwaitVoters("n2", "n3", "n4");
  }

  @Test
  @DisplayName("thesis §4.2.2: a removed leader stands until its removal is committed")
  void shouldElectRemovedLeaderWhenOnlyItHasTheNewMembership() {
    beginWith("n1", "n2");
    MemberPlan plan = plan("n2");
    runUntilN1Has(membership -> !membership.contains(n1.member()));
    cluster.isolate("n1");
    cluster.run(10);
    cluster.crash("n1");
    cluster.restart("n1");
    n1.tell(core -> core.plan(plan));
    cluster.network().heal();

    assertThat(n1.core().standing()).isEqualTo(Standing.LEARNER);
    assertThat(membership(n2).isJoint()).isTrue();
    assertThat(cluster.elect("n1")).isTrue();
    assertThat(cluster.runUntil(n2::leads, 1_000)).isTrue();
  }

  @Test
  void shouldHandOverWithoutAnElectionTimeoutWhenLeaderIsRemoved() {
    beginWith("n1", "n2", "n3");
    long term = n1.core().term();

    plan("n2", "n3");
    runUntilN1Has(membership -> !membership.contains(n1.member()));
    cluster.run(2 * CoreCluster.HEARTBEAT_MILLIS);

    Server next = cluster.awaitLeader(0);
    assertThat(next.id()).isIn(ids("n2", "n3"));
    assertThat(next.core().term()).isEqualTo(term + 1);
  }

  @Test
  @DisplayName("§3.10: an entry during a transfer would make the target lose its election")
  void shouldDelayAChangeUntilATransferHasEnded() {
    beginWith("n1", "n2", "n3");
    cluster.network().drop(RaftMessage.Kind.TIMEOUT_NOW);
    long lastIndex = n1.core().nextIndex() - 1;

    n1.transferLeadership();
    plan("n1", "n2", "n3", "n4");
    cluster.run(490);

    assertThat(n1.core().nextIndex() - 1).isEqualTo(lastIndex);
    runUntilN1Has(Membership::isJoint);
  }

  @Test
  void shouldStepDownAndNotCampaignWhenHandoverIsLost() {
    beginWith("n1", "n2", "n3");
    cluster.network().drop(RaftMessage.Kind.TIMEOUT_NOW);

    plan("n2", "n3");

    assertThat(cluster.runUntil(() -> !n1.leads(), 2_000)).isTrue();
    assertThat(cluster.elect("n1")).isFalse();
    assertThat(cluster.elect("n2")).isTrue();
  }

  @Test
  void shouldElectALeaderWhenOnlyTheNewVoterHasTheLastTerm() {
    // given: only n1 has the change that replaces n3 by n4, and only n4 the entry of n2's term
    beginWith("n1", "n2", "n3");
    plan("n1", "n2", "n4");
    runUntilN1Has(Membership::isJoint);
    cluster.isolate("n1");
    assertThat(cluster.elect("n2")).isTrue();
    cluster.isolate("n3");
    cluster.run(50);

    // when
    cluster.crash("n2");

    // then: the change completes, because majorities of the old and the new voters are running
    healAndAwaitVoters("n1", "n2", "n4");
  }

  @ParameterizedTest
  @CsvSource({"n2, 1", "n3, 0", "n4, 0", "n5, 0"})
  void shouldConfirmAReadByItsRequestOnlyWithBothMajorities(String reader, int confirmed) {
    beginWith("n1", "n2", "n3");
    plan("n1", "n2", "n4");
    runUntilN1Has(Membership::isJoint);
    RaftCore follower = cluster.server(reader).core();

    n1.read(follower.envelope(n1.id(), new ReadIndexRequest(follower.term(), 1, 1)));

    assertThat(n1.reads()).hasSize(confirmed);
  }

  /** Lets n1 lead these voters. The other nodes are learners. */
  private void beginWith(String... voters) {
    assertThat(cluster.elect("n1")).isTrue();
    plan(voters);
    awaitVoters(voters);
    cluster.settle();
  }

  private MemberPlan plan(String... voters) {
    List<NodeId> learners = new ArrayList<>(cluster.ids());
    learners.removeAll(ids(voters));
    MemberPlan plan = new MemberPlan(++version, ids(voters), learners, false);
    cluster.running().forEach(server -> server.tell(core -> core.plan(plan)));
    return plan;
  }

  private void runUntilN1Has(Predicate<Membership> wanted) {
    assertThat(cluster.runUntil(() -> wanted.test(membership(n1)), 2_000)).isTrue();
  }

  private void healAndAwaitVoters(String... voters) {
    cluster.network().heal();
    cluster.running().forEach(Server::freeTimer);
    awaitVoters(voters);
  }

  private void awaitVoters(String... voters) {
    assertThat(cluster.runUntil(() -> areCommitted(ids(voters)), 10_000)).isTrue();
  }

  private boolean areCommitted(List<NodeId> voters) {
    Membership committed = cluster.checks().committedMembership();
    return committed != null && !committed.isJoint() && committed.voterIds().equals(voters);
  }

  private static Membership membership(Server server) {
    return Objects.requireNonNull(server.core().membership());
  }

  private static List<NodeId> ids(String... ids) {
    return Stream.of(ids).map(NodeId::new).toList();
  }
}
