package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.internal.shared.ReplicaReport;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.NodeStorage;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the commands on a log whose key index cannot be opened. */
@Tag("slow")
class BrokenKeyIndexTest extends OrdersNodeTest {
  @Override
  RaftLogNode.Builder configure(RaftLogNode.Builder builder) {
    NodeStorage broken =
        new TestStorage() {
          @Override
          public Optional<KeyIndex> openKeyIndex(String logId, UUID formation) {
            throw new IllegalStateException("bad block");
          }
        };
    return builder.storage(broken).indexKeys("orders");
  }

  @Test
  void shouldReportTheProblemWithoutStoppingAnUpdateOrATrace() {
    shell.ok("append orders --key k tea");
    until(() -> ReplicaReport.of(node, "orders").keyIndex().orElseThrow().problem().isPresent());

    assertThat(shell.ok("status --wait 30s"))
        .containsPattern("PROBLEM: n1 cannot serve reads by key .*bad block.* .orders.");
    shell.fails(Exit.PROBLEM_FOUND, "status");
    assertThat(shell.ok("trace orders --key k")).contains("1 record with this key");
  }
}
