package io.raftlog.cli;

import static io.raftlog.cli.OrdersNodeTest.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the status of a member whose callback executor hangs. */
@Tag("slow")
class StalledExecutorStatusTest {
  private final Shell shell = new Shell();

  @Test
  void shouldNameTheExecutor() {
    ExecutorService pool = Executors.newSingleThreadExecutor();
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (RaftLogNode node =
            TestCluster.singleNode("n1").callbackExecutor(pool).log("orders", Shell.QUICK).start();
        AdminServer admin = TestCluster.endpoint(node).start()) {
      shell.connectTo(admin);
      until(node::isReady);
      try {
        pool.execute(released::join);
        var unused = node.log("orders").append("shop", 0, new byte[1]);

        until(() -> !node.isReady());
        assertThat(shell.fails(Exit.PROBLEM_FOUND, "status"))
            .contains("PROBLEM: n1 is not ready: its callbackExecutor");
      } finally {
        released.complete(null);
      }
      shell.ok("status --wait 20s");
    } finally {
      pool.shutdown();
    }
  }
}
