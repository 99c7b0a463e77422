package io.raftlog.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.jepsen.cluster.Topology.Direction;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopologyTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  @Test
  void shouldFindAMajorityWhenOneNodeIsDown() {
    assertThat(new Topology(THREE, Set.of("n1", "n3"), Set.of()).majorityCanTalk()).isTrue();
  }

  @Test
  void shouldFindNoMajorityWhenTwoNodesAreDown() {
    assertThat(new Topology(THREE, Set.of("n3"), Set.of()).majorityCanTalk()).isFalse();
  }

  @Test
  void shouldNotCountOneWayLinksTowardAMajority() {
    Set<Direction> cut = Set.of(new Direction("n1", "n2"));

    assertThat(new Topology(THREE, Set.of("n1", "n2"), cut).majorityCanTalk()).isFalse();
    assertThat(new Topology(THREE, Set.copyOf(THREE), cut).majorityCanTalk()).isTrue();
  }

  @Test
  void shouldNeedBothMajoritiesWhileVotersChange() {
    List<String> all = List.of("n1", "n2", "n3", "n4");
    List<Set<String>> joint = List.of(Set.copyOf(THREE), Set.of("n2", "n3", "n4"));

    assertThat(new Topology(all, Set.of("n2", "n3"), Set.of(), joint).majorityCanTalk()).isTrue();
    assertThat(new Topology(all, Set.of("n1", "n2"), Set.of(), joint).majorityCanTalk()).isFalse();
    assertThat(new Topology(all, Set.of("n3", "n4"), Set.of(), joint).majorityCanTalk()).isFalse();
  }
}
