package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the wait through the public API. The simulator covers concurrent closes and message loss.
 */
@Tag("slow")
class CloseWaitsForMajorityTest {
  private final ElasticCluster cluster = new ElasticCluster();

  @BeforeEach
  void waitWithoutLimit() {
    cluster.majorityWait = ChronoUnit.FOREVER.getDuration();
  }

  @AfterEach
  void closeAllTogether() {
    get(inBackground(cluster::close));
  }

  @Test
  void shouldLeadAndAssignItsSlicesToOthersUntilTheMissingMemberReturns() {
    cluster.bootstrap("a", "b", "c");
    get(cluster.log("a").append("p", 0, new byte[1]));
    leadOn("a");
    CompletableFuture<LogRecord> onA = new CompletableFuture<>();
    ConsumerFeed feed = cluster.log("a").consume("group", onA::complete);
    get(onA);
    get(inBackground(() -> cluster.stop("c")));

    CompletableFuture<Void> closed = beginClose("a");
    awaitProblem("b", "it waits for [c]");
    CompletableFuture<Void> closedAgain = beginClose("a");

    assertThat(ElasticCluster.thrown(feed.ended())).isInstanceOf(NodeClosedException.class);
    CompletableFuture<LogRecord> onB = new CompletableFuture<>();
    var unused = cluster.log("b").consume("group", onB::complete);
    get(cluster.log("b").append("p", 1, new byte[1]));
    assertThat(get(onB).offset()).isEqualTo(1);
    assertThat(closed).isNotDone();
    assertThat(closedAgain).isNotDone();

    cluster.start("c");
    get(closed);
    get(closedAgain);
  }

  @Test
  void shouldWaitDuringALongElectionThatNeedsItsVote() {
    // given: a and b restart without c, and delay their candidacies for minutes
    cluster.bootstrap("a", "b", "c");
    get(CompletableFuture.allOf(beginClose("a"), beginClose("b"), beginClose("c")));
    List.of("a", "b", "c").forEach(cluster::stop);
    cluster.options = LogOptions.builder().electionTimeout(Duration.ofMinutes(1)).build();
    cluster.reluctant = Set.of("a", "b");
    cluster.start("a");
    cluster.start("b");
    soon(() -> cluster.status("a").members().stream().filter(MemberStatus::connected).count() == 2);

    // when
    CompletableFuture<Void> closed = beginClose("a");

    // then
    awaitProblem("b", "it waits for [c]");
    assertThat(closed).isNotDone();
  }

  @Test
  void shouldCloseAtTheLimit() {
    cluster.majorityWait = Duration.ofMillis(300);
    cluster.bootstrap("a", "b", "c");
    cluster.stop("c");
    cluster.awaitReady();
    long beganNanos = System.nanoTime();

    get(beginClose("a"));

    assertThat(System.nanoTime() - beganNanos).isGreaterThan(cluster.majorityWait.toNanos());
  }

  @Test
  void shouldNotWaitWithTwoVoters() {
    cluster.bootstrap("a", "b");

    get(beginClose("a"));
  }

  @Test
  void shouldNotWaitIfItHasBeenUnableToSendSinceItsStart() {
    cluster.bootstrap("a", "b", "c");
    get(cluster.node("a").createLog("created"));
    get(inBackground(() -> cluster.stop("c")));
    cluster.network.cut(new NodeId("c"), new NodeId("a"));
    cluster.network.cut(new NodeId("c"), new NodeId("b"));
    RaftLogNode muted = cluster.start("c");
    soon(
        () ->
            catchThrowable(() -> muted.awaitReady(Duration.ZERO))
                .getMessage()
                .contains("has not responded to it"));

    get(beginClose("c"));
  }

  @Test
  void shouldNotWaitBeforeTheBootstrap() {
    cluster.startEmpty("a", "b", "c");

    get(beginClose("a"));
  }

  @Test
  void shouldNeitherCountOnALearnerNorDelayIt() {
    cluster.bootstrap("a", "b", "c");
    cluster.startEmpty("d", "a");
    get(cluster.members("a").addLearner("d", "at-d"));
    get(inBackground(() -> cluster.stop("c")));
    cluster.awaitReady();

    CompletableFuture<Void> closed = beginClose("a");
    awaitProblem("d", "it waits for [c]");
    get(beginClose("d"));

    assertThat(closed).isNotDone();
  }

  @Test
  void shouldStopAllVotersWhileALearnerKeepsRunning() {
    cluster.bootstrap("a", "b", "c");
    cluster.startEmpty("d", "a");
    get(cluster.members("a").addLearner("d", "at-d"));
    cluster.awaitReady();

    get(CompletableFuture.allOf(beginClose("a"), beginClose("b"), beginClose("c")));

    assertThat(cluster.node("d").isAlive()).isTrue();
  }

  @Test
  void shouldRejectANegativeLimit() {
    cluster.majorityWait = Duration.ofSeconds(-1);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> cluster.startEmpty("a"))
        .withMessageContaining("closeWaitsForMajority must not be negative, but was PT-1S");
  }

  private void leadOn(String id) {
    NodeId leader = cluster.log(id).status().leader().orElseThrow();
    if (!leader.value().equals(id)) {
      get(cluster.log(leader.value()).transferLeadership(id));
    }
    cluster.awaitReady();
  }

  private void awaitProblem(String reporter, String text) {
    soon(
        () ->
            cluster.status(reporter).members().stream()
                .anyMatch(member -> member.problem().orElse("").contains(text)));
  }

  private CompletableFuture<Void> beginClose(String id) {
    return inBackground(cluster.node(id)::close);
  }

  private static CompletableFuture<Void> inBackground(Runnable call) {
    return CompletableFuture.runAsync(call, task -> new Thread(task).start());
  }
}
