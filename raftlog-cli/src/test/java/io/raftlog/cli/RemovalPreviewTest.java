package io.raftlog.cli;

import static io.raftlog.cli.OrdersNodeTest.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class RemovalPreviewTest {
  @RegisterExtension final TestCluster cluster = new TestCluster();
  private final Shell shell = new Shell();

  @Test
  void shouldWarnIfTheRemainingVotersHaveNoMajority() throws Exception {
    try (RaftLogNode first = start("n1");
        RaftLogNode second = start("n2");
        AdminServer admin = cluster.serve(first)) {
      shell.connectTo(admin);
      try (RaftLogNode third = start("n3")) {
        until(() -> first.isReady() && second.isReady() && third.isReady());
      }

      until(
          () -> shell.fails(Exit.USAGE, "members remove n2").contains("unreachable members [n3]"));
      assertThat(shell.fails(Exit.USAGE, "members remove n3")).doesNotContain("unreachable");
    }
  }

  private RaftLogNode start(String id) {
    return cluster.builder(id, "n1", "n2", "n3").log("orders", Shell.QUICK).start();
  }
}
