package io.raftlog;

import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.support.threads.ErrorOutput;
import java.util.Collections;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces System.err")
@Tag("slow")
class LaggingMachinesWarningTest {
  private static final String WARNING = "have lagged for 10 s";

  @Test
  void shouldWarnOfALagThatLeavesTheMemberReady() throws Exception {
    try (ErrorOutput output = new ErrorOutput();
        MachineCluster cluster = new MachineCluster(1, TestCluster.calm(), StateOptions.DEFAULT)) {
      cluster.awaitPhase("n1", StateStatus.Phase.RUNNING);
      cluster.nodes.node("n1").awaitReady(SOON);
      cluster.hook = (id, event) -> LockSupport.parkNanos(20_000_000);

      get(
          cluster
              .nodes
              .log("n1")
              .appendMessages("import", 0, Collections.nCopies(6_000, Message.ofText("a"))));

      await().atMost(SOON.multipliedBy(2)).until(() -> output.text().contains(WARNING));
      cluster.hook = (id, event) -> {};
      assertThat(output.text().lines().filter(line -> line.contains(WARNING)))
          .singleElement()
          .asString()
          .contains("WARN", "node=n1", "[" + LOG + "]", "stays ready");
    }
  }
}
