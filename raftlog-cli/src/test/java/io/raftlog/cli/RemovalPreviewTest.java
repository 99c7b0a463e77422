package io.raftlog.cli;

import static io.raftlog.cli.OrdersNodeTest.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RemovalPreviewTest {
  private final MemoryNetwork network = new MemoryNetwork();
  private final Shell shell = new Shell();

  @Test
  void shouldWarnIfTheRemainingVotersHaveNoMajority() throws Exception {
    try (RaftLogNode first = start("n1");
        RaftLogNode second = start("n2");
        AdminServer admin =
            AdminServer.builder(first).address("127.0.0.1:0").token(Shell.TOKEN).start()) {
      shell.environment.put("RAFTLOG_NODES", "127.0.0.1:" + admin.address().getPort());
      try (RaftLogNode third = start("n3")) {
        until(() -> first.isReady() && second.isReady() && third.isReady());
      }

      until(
          () -> shell.fails(Exit.USAGE, "members remove n2").contains("unreachable members [n3]"));
      assertThat(shell.fails(Exit.USAGE, "members remove n3")).doesNotContain("unreachable");
    }
  }

  private RaftLogNode start(String id) {
    return RaftLogNode.builder(id)
        .cluster("test")
        .members("n1=n1,n2=n2,n3=n3")
        .transport(network.transport())
        .storage(new MemoryStorage())
        .log("orders", Shell.QUICK)
        .start();
  }
}
