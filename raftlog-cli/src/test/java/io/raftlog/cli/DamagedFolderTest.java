package io.raftlog.cli;

import static io.raftlog.cli.OrdersNodeTest.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.NodeStorage;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a release that adds a log after a member has set its corrupt data aside. */
@Tag("slow")
class DamagedFolderTest {
  private static final String FINDING =
      "n3 keeps damaged data, which prevents a bootstrap; if the log is new, delete /data/damaged";

  @RegisterExtension final TestCluster cluster = new TestCluster();
  private final Shell shell = new Shell();
  private volatile boolean isDeleted;

  private final NodeStorage replacedDisk =
      new TestStorage() {
        @Override
        public Optional<String> damagedData() {
          return isDeleted ? Optional.empty() : Optional.of("/data/damaged");
        }
      };

  @Test
  void shouldNameTheFolderAndContinueOnceItIsDeleted() {
    MemoryStorage disk = new MemoryStorage();
    try (RaftLogNode other = builder("n2", new MemoryStorage()).start();
        AdminServer admin = cluster.serve(other);
        RaftLogNode healed = bootstrapAndHeal(disk, other);
        RaftLogNode updated = builder("n1", disk.reopened()).log("added", Shell.QUICK).start()) {
      shell.connectTo(admin);
      until(() -> NodeInternals.of(updated).unreadyReason().orElse("").contains(FINDING));
      until(() -> shell.fails(Exit.PROBLEM_FOUND, "status").contains(FINDING + " [added]"));
      assertThat(updated.log("added").status().formed()).isFalse();

      isDeleted = true;

      until(() -> updated.log("added").status().formed() && healed.isReady());
      assertThat(shell.ok("status --wait 20s")).doesNotContain("damaged");
    }
  }

  /** Returns n3 after it has rejoined with an empty disk. Leaves n1 stopped. */
  private RaftLogNode bootstrapAndHeal(MemoryStorage diskOfN1, RaftLogNode n2) {
    try (RaftLogNode n1 = builder("n1", diskOfN1).start()) {
      try (RaftLogNode n3 = builder("n3", new MemoryStorage()).start()) {
        until(() -> Stream.of(n1, n2, n3).allMatch(RaftLogNode::isReady));
      }
      RaftLogNode healed = builder("n3", replacedDisk).start();
      until(healed::isReady);
      return healed;
    }
  }

  private RaftLogNode.Builder builder(String id, NodeStorage storage) {
    return cluster.builder(id, "n1", "n2", "n3").storage(storage).log("orders", Shell.QUICK);
  }
}
