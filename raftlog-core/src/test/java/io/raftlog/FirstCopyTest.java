package io.raftlog;

import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member reports the end of its own copy as the log's end only if it has received a copy. */
@Tag("slow")
class FirstCopyTest {
  private static final ReadOptions IMPATIENT =
      ReadOptions.DEFAULT.withTimeout(Duration.ofMillis(50));

  private final ElasticCluster cluster = new ElasticCluster();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldWaitForTheLogOnANewDisk() {
    RaftLog log = isolatedMemberWithNewDisk();

    CompletableFuture<ReadResult> all = log.read(0, ReadOptions.DEFAULT.withTimeout(SOON));
    CompletableFuture<ReadResult> ofKey =
        log.read(0, ReadOptions.DEFAULT.withTimeout(SOON).withKey("cake"));
    CompletableFuture<Long> end = log.endOffset(Consistency.LOCAL);
    CompletableFuture<Long> future = log.offsetAt(Instant.MAX);
    assertThat(failure(log.read(0, IMPATIENT), StaleReadException.class))
        .hasMessageContaining("first complete copy");
    assertThat(List.of(all, ofKey, end, future)).noneMatch(CompletableFuture::isDone);
    cluster.network.heal();

    assertThat(get(all).records()).hasSize(1);
    assertThat(get(ofKey).records()).hasSize(1);
    assertThat(get(end)).isEqualTo(1);
    assertThat(get(future)).isEqualTo(1);
  }

  @Test
  void shouldLetAPollForNewRecordsExpireOnANewDisk() {
    RaftLog log = isolatedMemberWithNewDisk();

    assertThat(get(log.read(0, IMPATIENT.withWaitFor(Duration.ofMillis(1)))).records()).isEmpty();
  }

  private RaftLog isolatedMemberWithNewDisk() {
    cluster.bootstrap("a", "b", "c");
    get(cluster.log("a").append("p", 0, Message.ofText("order").withKey(bytes("cake"))));
    cluster.stop("c");
    cluster.network.isolate(new NodeId("c"));
    return cluster.startEmpty("c", "a", "b").log(LOG);
  }

  @Test
  void shouldReadItsCopyWithoutAMajorityAsAVoterOrALearner() {
    cluster.bootstrap("a", "b");
    get(cluster.log("a").append("p", 0, bytes("order")));
    cluster.startEmpty("far", "a");
    get(cluster.members("a").addLearner("far", "at-far"));
    cluster.awaitReady();
    await().atMost(SOON).until(() -> endOf("a") == 1 && endOf("far") == 1);
    cluster.stop("b");

    for (String id : List.of("far", "a")) {
      cluster.network.isolate(new NodeId(id));
      assertThat(get(cluster.node(id).log(LOG).read(0, IMPATIENT)).records()).hasSize(1);
      cluster.stop(id);
      assertThat(get(cluster.start(id).log(LOG).read(0, IMPATIENT)).records()).hasSize(1);
    }
  }

  private long endOf(String id) {
    return cluster.node(id).log(LOG).status().endOffset();
  }
}
