package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.get;
import static io.raftlog.TestCluster.repeated;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the takeover of a slice whose owner keeps running after its removal from the cluster. */
@Tag("slow")
class RemovedOwnerTest {
  private static final ConsumeOptions OPTIONS =
      ConsumeOptions.DEFAULT.withLease(Duration.ofSeconds(6));

  private final ElasticCluster cluster = ElasticCluster.calm();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldWaitForTheLeaseOfARemovedMemberThatTheNewLeaderNeverHeard() {
    // given: only the leader knows of the owner's lease
    cluster.bootstrap("leader", "next", "owner");
    lead("leader");
    get(cluster.log("leader").append("p", 0, new byte[1]));
    cluster.network.cut(new NodeId("owner"), new NodeId("next"));
    get(cluster.log("owner").consume("group", OPTIONS, record -> {}).caughtUp());

    // when
    long isolatedNanos = System.nanoTime();
    cluster.network.isolate(new NodeId("owner"));
    get(cluster.members("leader").remove("owner"));
    soon(() -> cluster.log("next").status().peers().size() == 1);
    lead("next");
    get(cluster.log("next").append("p", 1, new byte[1]));
    get(cluster.log("next").consume("group", OPTIONS, record -> {}).caughtUp());

    // then
    assertThat(Duration.ofNanos(System.nanoTime() - isolatedNanos)).isGreaterThan(OPTIONS.lease());
  }

  private void lead(String id) {
    soon(() -> cluster.log(id).status().leader().isPresent());
    NodeId leader = cluster.log(id).status().leader().orElseThrow();
    if (!leader.value().equals(id)) {
      repeated(() -> cluster.log(leader.value()).transferLeadership(id));
    }
  }
}
