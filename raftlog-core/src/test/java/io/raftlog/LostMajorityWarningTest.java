package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.support.threads.ErrorOutput;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces System.err")
@Tag("slow")
class LostMajorityWarningTest {
  private static final String WARNING = "has not been ready for 10 s";

  @Test
  void shouldWarnOnlyOnAMemberThatHasBeenReadyAndHasLostTheMajority() throws Exception {
    try (ErrorOutput output = new ErrorOutput();
        TestCluster firstStart = TestCluster.of(3, TestCluster.FAST);
        TestCluster cluster = TestCluster.of(3, TestCluster.FAST)) {
      firstStart.start("n1");
      cluster.startAll();
      for (String id : cluster.members()) {
        cluster.node(id).awaitReady(SOON);
      }

      cluster.network.isolate("n3");

      await().atMost(SOON.multipliedBy(2)).until(() -> output.text().contains(WARNING));
      assertThat(output.text().lines().filter(line -> line.contains(WARNING)))
          .singleElement()
          .asString()
          .contains("WARN", "node=n3", "needs a majority");
    }
  }
}
