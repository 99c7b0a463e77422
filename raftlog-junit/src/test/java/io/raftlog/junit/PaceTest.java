package io.raftlog.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Measures the time for a hundred tests that each start a cluster and kill its leader.
 *
 * <pre>{@code
 * mvn test -pl raftlog-junit -am -Dpace=true '-Dtest=*PaceTest' -Dsurefire.failIfNoSpecifiedTests=false
 * }</pre>
 */
@EnabledIfSystemProperty(named = "pace", matches = "true")
class PaceTest {
  @RepeatedTest(100)
  @RaftLogCluster(logs = "orders")
  void shouldKeepAnOrderWhenTheLeaderDies(TestCluster cluster) {
    cluster.await(cluster.log().append("shop", 0, "tea".getBytes(UTF_8)));

    cluster.kill(cluster.leader());

    assertThat(cluster.records()).hasSize(1);
  }
}
