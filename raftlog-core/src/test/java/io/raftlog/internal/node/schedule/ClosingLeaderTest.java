package io.raftlog.internal.node.schedule;

import static io.raftlog.internal.node.schedule.VirtualCluster.BEAT;
import static io.raftlog.internal.node.schedule.VirtualCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Retention;
import io.raftlog.internal.node.schedule.VirtualCluster.Host;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A closing leader waits for a successor only while there can be one. */
class ClosingLeaderTest {
  private VirtualCluster cluster;
  private Host leader;
  private List<Host> followers;

  private void start(int logs) {
    cluster = new VirtualCluster(logs, Retention.FOREVER, 1).settle();
    leader = cluster.leader(0);
    followers = cluster.hosts.stream().filter(host -> host != leader).toList();
  }

  private void reportDisconnects() {
    followers.forEach(follower -> leader.scheduler.disconnected(follower.id));
  }

  private void stopFollowers() {
    followers.forEach(follower -> follower.isUp = false);
    cluster.run(BEAT);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void shouldNotWaitForASuccessorWhenAllPeersHaveDisconnected(int logs) {
    start(logs);
    stopFollowers();
    reportDisconnects();

    leader.scheduler.beginClose();
    cluster.run(2 * BEAT);

    assertThat(leader.scheduler.isClosed()).isTrue();
  }

  @Test
  void shouldStopWaitingWhenTheLastPeerDisconnects() {
    start(1);
    stopFollowers();
    leader.scheduler.disconnected(followers.get(0).id);
    leader.scheduler.beginClose();
    cluster.run(TIMEOUT);
    assertThat(leader.scheduler.isClosed()).isFalse();

    leader.scheduler.disconnected(followers.get(1).id);
    cluster.run(BEAT);

    assertThat(leader.scheduler.isClosed()).isTrue();
  }

  @Test
  void shouldWaitForPeersThatHaveRespondedSinceTheyDisconnected() {
    start(1);
    reportDisconnects();
    cluster.run(TIMEOUT);
    stopFollowers();

    leader.scheduler.beginClose();
    cluster.run(TIMEOUT);

    assertThat(leader.scheduler.isClosed()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void shouldHandOverAfterSpuriousDisconnects(int logs) {
    start(logs);
    reportDisconnects();

    leader.scheduler.beginClose();
    cluster.run(3 * BEAT);

    assertThat(followers.get(0).led() + followers.get(1).led()).isEqualTo(logs);
  }
}
