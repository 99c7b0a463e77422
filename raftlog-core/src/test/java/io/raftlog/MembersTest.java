package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.ElasticCluster.thrown;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Members that are added, removed and replaced at run time. */
class MembersTest {
  private final ElasticCluster cluster = new ElasticCluster();
  private final AtomicLong sequence = new AtomicLong();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldGrowToFiveAndShrinkToOneWithoutAFailedAppend() {
    cluster.options = TestCluster.CALM;
    cluster.bootstrap("a");
    List<RaftLog> logs = List.of(cluster.log("a"), cluster.create("a", "t"));
    List<String> others = List.of("b", "c", "d", "e");

    for (String id : others) {
      appendDuring(logs, () -> cluster.add(id, "a"));
    }
    appendDuring(logs, () -> soon(() -> cluster.voters("e").size() == 5));
    for (String id : others) {
      appendDuring(logs, () -> get(cluster.members(id).remove(id)));
    }

    assertThat(others).allMatch(id -> cluster.members(id).isRemoved());
    soon(() -> cluster.voters("a").equals(List.of("a")));
  }

  private void appendDuring(List<RaftLog> logs, Runnable step) {
    CompletableFuture<Void> done =
        CompletableFuture.runAsync(step, task -> new Thread(task).start());
    soon(
        () -> {
          long next = sequence.getAndIncrement();
          logs.forEach(
              log -> TestCluster.assertAppended(next, get(log.append("p", next, bytes("x")))));
          return done.isDone();
        });
    get(done);
  }

  @Test
  void shouldLetTheOnlyVoterReplaceItself() {
    cluster.bootstrap("a");
    get(cluster.create("a", "t").append("p", 0, bytes("x")));
    cluster.startEmpty("b", "a");

    get(cluster.members("a").replace("a", "b", "at-b"));

    failure(cluster.log("a").append("p", 0, bytes("x")), NodeClosedException.class);
    cluster.stop("a");
    cluster.stop("b");
    assertThat(cluster.start("a").members().isRemoved()).isTrue();
    cluster.logs = List.of("orders", "added");
    assertThat(get(cluster.start("b").log("t").append("p", 1, bytes("y"))).offset()).isEqualTo(1);
    assertThat(get(cluster.node("b").log("added").append("p", 0, bytes("y"))).offset()).isZero();
  }

  @Test
  void shouldKeepTheQuorumWhileAnAddressDoesNotAnswer() {
    cluster.bootstrap("a");
    Members members = cluster.members("a");
    var adding = members.add("b", "nowhere");
    cluster.awaitWaitingFor("a", "node b does not respond at nowhere");

    get(cluster.create("a", "t").append("p", 0, bytes("x")));
    assertThat(thrown(members.add("c", "at-c"))).hasMessageContaining("another membership change");
    get(members.cancel());

    assertThat(thrown(adding))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("cancelled");
    assertThat(thrown(members.remove("a"))).hasMessageContaining("no voter");
    assertThat(thrown(members.remove("z"))).isInstanceOf(IllegalArgumentException.class);
    cluster.add("b", "a");
    cluster.awaitReady();
  }

  @Test
  void shouldCancelAChangeThatStillWaitsForTheCatalog() {
    cluster.bootstrap("a");
    Members members = cluster.members("a");
    var adding = members.add("b", "nowhere");

    get(members.cancel());

    assertThat(thrown(adding)).hasMessageContaining("cancelled");
    assertThat(cluster.status("a").change()).isEmpty();
  }

  @Test
  void shouldNotRemoveAVoterThatTheQuorumNeeds() {
    cluster.bootstrap("a", "b", "c");
    cluster.stop("c");
    var removing = cluster.members("a").remove("b");
    cluster.awaitWaitingFor("a", "a majority of [a, c]");

    get(cluster.log("a").append("p", 0, bytes("x")));
    get(cluster.members("b").cancel());

    assertThat(thrown(removing)).hasMessageContaining("cancelled");
    assertThat(cluster.status("b").change()).isEmpty();
  }

  @Test
  void shouldWaitForANodeThatLacksAStaticallyConfiguredLog() {
    cluster.bootstrap("a");
    cluster.logs = List.of();
    cluster.startEmpty("b", "a");
    var adding = cluster.members("a").add("b", "at-b");
    cluster.awaitWaitingFor("a", "different logs in its builder");

    cluster.stop("b");
    cluster.logs = List.of("orders");
    cluster.start("b");

    get(adding);
  }

  @Test
  void shouldServeOnALearnerAndNeverWaitForIt() {
    cluster.bootstrap("a");
    cluster.startEmpty("far", "a");
    get(cluster.members("a").addLearner("far", "at-far"));
    cluster.awaitReady();
    get(cluster.create("far", "t").append("p", 0, bytes("x")));

    cluster.stop("far");
    get(cluster.log("a").appendMessages("p", 0, List.of(Message.ofText("x"), Message.ofText("y"))));

    soon(() -> cluster.status("a").members().get(1).behind().orElse(0) == 2);
    assertThat(cluster.status("a").members())
        .map(member -> member.voting() + " " + member.connected() + " " + member.leads())
        .containsExactly("true true 2", "false false 0");
    get(cluster.members("a").replace("far", "far", "elsewhere"));
    cluster.start("far");
    get(cluster.members("a").add("far", "elsewhere"));
    soon(() -> cluster.voters("a").equals(List.of("a", "far")));
  }

  @Test
  void shouldFindANodeThatWasDownWhileAllOthersWereReplaced() {
    cluster.bootstrap("a", "b", "c");
    cluster.stop("c");
    cluster.startEmpty("d", "a");
    get(cluster.members("b").replace("a", "d", "at-d"));
    cluster.startEmpty("e", "d");
    get(cluster.members("d").replace("b", "e", "at-e"));
    get(cluster.log("e").append("p", 0, bytes("x")));
    List.of("a", "b", "e").forEach(cluster::stop);

    cluster.start("c");

    assertThat(get(cluster.log("c").append("p", 1, bytes("y"))).offset()).isEqualTo(1);
  }

  @Test
  void shouldNotifyANodeThatWasRemovedWhileDownAndAllowReusingItsId() {
    cluster.bootstrap("a", "b", "c");
    cluster.stop("c");
    get(cluster.members("a").remove("c"));

    cluster.start("c");
    soon(() -> cluster.members("c").isRemoved());

    cluster.stop("c");
    cluster.add("c", "b");
    cluster.awaitReady();
  }

  @Test
  void shouldReportAnUnknownOutcomeForAMembershipChangePendingAtClose() {
    cluster.bootstrap("a");
    var adding = cluster.members("a").add("b", "nowhere");
    cluster.awaitWaitingFor("a", "node b does not respond at nowhere");

    cluster.stop("a");

    failure(adding, AppendOutcomeUnknownException.class);
    cluster.start("a");
    cluster.awaitWaitingFor("a", "node b does not respond at nowhere");
  }
}
