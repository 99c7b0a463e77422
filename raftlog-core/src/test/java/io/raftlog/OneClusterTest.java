package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.ElasticCluster.thrown;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests that wiped disks, outdated member lists and configuration changes neither cause a split
 * brain nor stop a healthy node.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class OneClusterTest {
  private static final List<String> WITH_TOPIC = List.of(TestCluster.LOG, "topic");

  private final ElasticCluster cluster = new ElasticCluster();

  @AfterEach
  void close() {
    cluster.close();
  }

  private void growFromOneToThree() {
    cluster.bootstrap("a");
    get(cluster.log("a").append("p", 0, bytes("x")));
    cluster.add("b", "a");
    cluster.add("c", "a");
    cluster.awaitReady();
  }

  private void restart(String id) {
    cluster.stop(id);
    cluster.start(id);
  }

  @Test
  void shouldNotBootstrapALogAgainThatALearnerStillHas() {
    cluster.bootstrap("a");
    get(cluster.log("a").append("p", 0, bytes("x")));
    cluster.startEmpty("far", "a");
    get(cluster.members("a").addLearner("far", "at-far"));
    cluster.stop("a");

    cluster.startEmpty("a", "far");

    soon(() -> cluster.voters("far").isEmpty());
    Awaitility.await()
        .during(Duration.ofSeconds(2))
        .until(() -> cluster.log("a").status().leader().isEmpty());
  }

  @Test
  void shouldRejoinWithAWipedDiskAndAMemberListOfOnlyItself() {
    growFromOneToThree();
    assertThat(cluster.members("a").unconfigured())
        .extracting(NodeId::value)
        .containsExactly("b", "c");
    cluster.stop("a");
    cluster.isNetwork = true;

    cluster.startEmpty("a");

    assertThat(get(cluster.log("a").append("q", 0, bytes("y"))).offset()).isEqualTo(1);
    cluster.awaitReady();
  }

  @Test
  void shouldBootstrapItsLogWhenNoExistingClusterIsFound() {
    cluster.isNetwork = true;

    cluster.bootstrap("a");

    assertThat(get(cluster.log("a").append("p", 0, bytes("x"))).offset()).isZero();
  }

  @Test
  void shouldStopASecondClusterPermanentlyWhenTheFirstConnects() {
    growFromOneToThree();
    List.of("a", "b", "c").forEach(cluster::stop);
    cluster.startEmpty("a");
    cluster.awaitReady();

    cluster.start("b");

    soon(() -> cluster.log("a").status().role() == LogStatus.Role.CLOSED);
    assertThat(cluster.node("a").isAlive()).isFalse();
    cluster.stop("b");
    restart("a");
    assertThat(cluster.node("a").isAlive()).isFalse();
  }

  @Test
  void shouldStopASecondClusterOfTwoWipedNodesWhenTheFirstConnects() {
    cluster.bootstrap("a", "b");
    cluster.add("c", "a");
    List.of("a", "b", "c").forEach(cluster::stop);
    cluster.bootstrap("a", "b");

    cluster.start("c");

    soon(() -> !cluster.node("a").isAlive() && !cluster.node("b").isAlive());
  }

  @Test
  void shouldKeepAnImportedNodeRunningWhenAnOldMemberCalls(@TempDir Path directory)
      throws IOException {
    growFromOneToThree();
    Path file = directory.resolve("backup");
    LogBackup.export(cluster.node("a"), TestCluster.LOG, file);
    List.of("a", "b", "c").forEach(cluster::stop);
    cluster.startImported("a", file);
    cluster.awaitReady();

    cluster.start("b");

    Awaitility.await().during(Duration.ofMillis(2_500)).until(cluster.node("a")::isAlive);
  }

  @Test
  void shouldNotBeReadyWithAnEmptyDiskWhileAnotherMemberHasALogThatItLacks() {
    cluster.logs = WITH_TOPIC;
    cluster.bootstrap("a", "b", "c");
    cluster.logs = List.of(TestCluster.LOG);
    // While no member declares the log, b loses its copy. Without c, it then has no majority.
    List.of("a", "b", "c").forEach(cluster::stop);
    cluster.start("a");
    cluster.start("c");
    cluster.startEmpty("b", "a", "c");
    cluster.awaitReady();
    cluster.stop("c");
    cluster.logs = WITH_TOPIC;
    cluster.stop("a");
    cluster.start("a");

    cluster.startEmpty("c", "a", "b");

    soon(() -> cluster.log("c").status().isReady());
    Awaitility.await().during(Duration.ofSeconds(2)).until(() -> !cluster.node("c").isReady());
    assertThat(get(cluster.node("a").members().status()).members())
        .filteredOn(member -> member.node().value().equals("c"))
        .singleElement()
        .matches(member -> !(member.connected() && member.voting()));
  }

  @Test
  void shouldRejectCreatingALogThatOtherNodesConfigureStatically() {
    cluster.logs = WITH_TOPIC;
    cluster.bootstrap("a", "b", "c");
    cluster.logs = List.of(TestCluster.LOG);
    restart("a");

    assertThat(thrown(cluster.node("a").createLog("topic")))
        .hasMessageContaining("the builder of node");

    cluster.awaitReady();
  }

  @Test
  void shouldKeepAStaticLogWhoseNameWasCreatedWhileTheNodeWasDown() {
    cluster.bootstrap("a", "b", "c");
    cluster.create("a", "first");
    cluster.stop("c");
    cluster.create("a", "topic");
    cluster.logs = WITH_TOPIC;

    cluster.start("c");
    cluster.awaitReady();
    restart("c");

    cluster.awaitReady();
    assertThat(cluster.node("c").log("topic").status().formed()).isFalse();
  }

  @Test
  void shouldLetAWipedNodeReplayTheDeletionOfALogThatIsNowStatic() {
    cluster.bootstrap("a", "b", "c");
    cluster.create("a", "topic");
    get(cluster.node("a").deleteLog("topic"));
    cluster.stop("c");
    cluster.logs = WITH_TOPIC;

    cluster.startEmpty("c", "a", "b");

    cluster.awaitReady();
  }

  @Test
  void shouldCreateALogOnANodeThatMissedTheNewDisksOfMostVoters() {
    cluster.bootstrap("a", "b", "c");
    cluster.startEmpty("far", "a", "b", "c");
    get(cluster.members("a").addLearner("far", "at-far"));
    cluster.stop("far");
    for (String id : List.of("a", "b")) {
      cluster.stop(id);
      cluster.startEmpty(id, "a", "b", "c");
      cluster.awaitReady();
    }

    RaftLog created = get(cluster.start("far").createLog("topic", TestCluster.FAST));

    assertThat(get(created.append("p", 0, bytes("x"))).offset()).isZero();
  }

  @Test
  void shouldReplaceALostNodeWhoseVersionTheOthersHaveForgotten() {
    cluster.bootstrap("a", "b", "c");
    List.of("a", "b", "c").forEach(cluster::stop);
    cluster.start("a");
    cluster.start("b");
    cluster.startEmpty("d", "a", "b");
    soon(cluster.node("a")::isReady);
    String follower = cluster.log("a").status().role() == LogStatus.Role.LEADER ? "b" : "a";

    get(cluster.members(follower).replace("c", "d", "at-d"));

    soon(() -> cluster.voters("a").equals(List.of("a", "b", "d")));
  }

  @Test
  void shouldRemoveTwoLostNodesWhoseVersionsTheOthersHaveForgotten() {
    cluster.bootstrap("a", "b", "c", "d", "e");
    List.of("a", "b", "c", "d", "e").forEach(cluster::stop);
    List.of("a", "b", "c").forEach(cluster::start);

    get(cluster.members("a").remove("d"));
    get(cluster.members("a").remove("e"));

    soon(() -> cluster.voters("a").equals(List.of("a", "b", "c")));
  }

  @Test
  void shouldReplaceALostNodeByOneThatListsNoOtherMember() {
    cluster.bootstrap("a", "b", "c");
    cluster.stop("c");
    cluster.startEmpty("d", "c");

    get(cluster.members("a").replace("c", "d", "at-d"));

    soon(() -> cluster.voters("d").equals(List.of("a", "b", "d")));
  }

  @Test
  void shouldBootstrapTheCatalogEvenIfTheFirstConfiguredLogCannotBootstrap() {
    cluster.bootstrap("a", "b", "c");
    cluster.stop("c");
    cluster.logs = List.of("audit", TestCluster.LOG);
    restart("a");
    restart("b");

    get(cluster.members("a").remove("c"));

    assertThat(get(cluster.node("a").log("audit").append("p", 0, bytes("x"))).offset()).isZero();
  }

  @Test
  void shouldReplaceANodeThatWasLostWhileAReleaseAddedALog() {
    cluster.bootstrap("a", "b", "c");
    cluster.create("a", "first");
    cluster.stop("c");
    cluster.logs = WITH_TOPIC;
    restart("a");
    restart("b");
    cluster.startEmpty("d", "a", "b");

    get(cluster.members("a").replace("c", "d", "at-d"));

    assertThat(get(cluster.node("d").log("topic").append("p", 0, bytes("x"))).offset()).isZero();
  }
}
