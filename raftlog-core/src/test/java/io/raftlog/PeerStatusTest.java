package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the lag and connection state that a log's status reports for the other members. */
@Tag("slow")
class PeerStatusTest {
  private static PeerStatus peer(RaftLog log, String id) {
    return log.status().peers().stream()
        .filter(peer -> peer.node().value().equals(id))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1 << 20})
  void shouldReportAMembersLagOnTheLeader(long cacheBytes) {
    LogOptions options = TestCluster.calm().cacheBytes(cacheBytes).build();
    try (TestCluster cluster = TestCluster.started(3, options)) {
      // given
      String leader = cluster.awaitLeader();
      List<String> followers = cluster.others(leader);
      String lost = followers.get(0);
      RaftLog log = cluster.log(leader);
      get(log.append("p", 0, bytes("0")));
      for (String follower : followers) {
        await().atMost(SOON).until(() -> peer(log, follower).behind().equals(OptionalLong.of(0)));
      }
      // when
      cluster.network.isolate(lost);
      get(log.appendMessages("p", 1, List.of(Message.ofText("1"), Message.ofText("2"))));
      get(log.append("p", 3, bytes("3")));
      // then
      await().atMost(SOON).until(() -> peer(log, lost).behind().equals(OptionalLong.of(3)));
      await()
          .atMost(SOON)
          .until(() -> peer(log, followers.get(1)).behind().equals(OptionalLong.of(0)));
      assertThat(cluster.log(followers.get(1)).status().peers())
          .extracting(PeerStatus::behind)
          .containsOnly(OptionalLong.empty());
      // when
      cluster.network.heal();
      // then
      await()
          .atMost(SOON)
          .until(
              () -> {
                String now = cluster.awaitLeader();
                return now.equals(lost)
                    || peer(cluster.log(now), lost).behind().equals(OptionalLong.of(0));
              });
    }
  }

  @Test
  void shouldReportWhichMembersAreConnected() {
    MemoryNetwork network = new MemoryNetwork();
    try (RaftLogNode first = start(network, "n1")) {
      assertThat(peer(first.log("orders"), "n2").connected()).isFalse();
      try (RaftLogNode second = start(network, "n2")) {
        await().atMost(SOON).until(() -> peer(first.log("orders"), "n2").connected());
        await().atMost(SOON).until(() -> peer(second.log("orders"), "n1").connected());
        assertThat(peer(first.log("orders"), "n2").problem()).isEmpty();
      }
      await().atMost(SOON).until(() -> !peer(first.log("orders"), "n2").connected());
    }
  }

  private static RaftLogNode start(MemoryNetwork network, String id) {
    return RaftLogNode.builder(id)
        .cluster("test")
        .member("n1", "one")
        .member("n2", "two")
        .transport(network.transport())
        .storage(new MemoryStorage())
        .log("orders")
        .start();
  }
}
