package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.spi.NodeStorage;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code raftlog erase} on two voters. */
@Tag("slow")
class EraseCommandTest {
  private static final String READ_ONLY_TOKEN = "read-only-0123456789";

  @RegisterExtension final TestCluster cluster = new TestCluster();
  private final Shell shell = new Shell();

  /** The nodes whose storage was asked to erase, in order. */
  private final List<String> erased = new CopyOnWriteArrayList<>();

  private final AtomicInteger polls = new AtomicInteger();
  private volatile CompletableFuture<Void> pass = CompletableFuture.completedFuture(null);
  private volatile String unsupported = "";

  @BeforeEach
  void start() {
    start("n1");
    start("n2");
    shell.ok("status --wait 30s");
    shell.ok("append orders secret");
    shell.ok("trim orders --before 1 --yes");
  }

  private void start(String id) {
    String[] members = Stream.of("n1", "n2", id).distinct().toArray(String[]::new);
    RaftLogNode node =
        cluster.start(cluster.builder(id, members).storage(storage(id)).log("orders", Shell.QUICK));
    cluster.serve(TestCluster.endpoint(node).readOnlyToken(READ_ONLY_TOKEN));
    shell.connectTo(cluster.servers);
  }

  private NodeStorage storage(String id) {
    return new TestStorage() {
      @Override
      public CompletableFuture<Void> eraseRemoved() {
        erased.add(id);
        return id.equals(unsupported) ? super.eraseRemoved() : pass;
      }

      @Override
      public OptionalLong remainingErasureBytes() {
        if (erased.equals(List.of("n1")) && polls.incrementAndGet() == 3) {
          pass.complete(null);
        }
        return OptionalLong.of(5 << 20);
      }
    };
  }

  @Test
  void shouldEraseOneMemberAtATimeAndShowProgress() {
    pass = new CompletableFuture<>(); // Completes only if n2 waits while n1 is polled.

    assertThat(shell.fails(Exit.OK, "erase orders --before 1"))
        .contains("n1 is erasing: about 5")
        .endsWith("n1: erased\nn2: erased\n");
  }

  @Test
  void shouldNeedTheConfirmationOfALearner() {
    start("n3");
    cluster.nodes.get(0).members().addLearner("n3", "n3").join();

    assertThat(shell.ok("erase --deleted-logs --json").lines())
        .hasSize(3)
        .contains("{\"node\":\"n3\",\"confirmed\":true}");
    assertThat(
            shell.fails(
                Exit.FAILED,
                "erase orders --before 1 --node",
                TestCluster.address(cluster.servers.get(0))))
        .contains("n1: erased", "n2: NOT CONFIRMED", "n3: NOT CONFIRMED", "stored on n2, n3");
    cluster.servers.get(2).close();
    assertThat(shell.fails(Exit.FAILED, "erase orders --before 1"))
        .contains("n2: erased", "n3: NOT CONFIRMED: it did not respond");
  }

  @Test
  void shouldNameEachObstacleAndContinueWithTheOtherMembers() {
    assertThat(shell.fails(Exit.FAILED, "erase orders --before 2")).contains("not trimmed");
    assertThat(shell.fails(Exit.FAILED, "erase unknown --before 1")).contains("has no log");
    unsupported = "n1";
    assertThat(shell.fails(Exit.FAILED, "erase orders --before 1"))
        .containsPattern("n1: NOT CONFIRMED: .*delegate NodeStorage.eraseRemoved")
        .contains("n2: erased");
  }

  @Test
  void shouldNotAcceptAnotherClustersNodeInPlaceOfAMember() {
    String other = startOtherCluster("orders");

    for (String command :
        List.of("erase orders --before 0 --node", "erase --deleted-logs --node")) {
      assertThat(
              shell.fails(
                  Exit.FAILED, command, TestCluster.address(cluster.servers.get(0)) + "," + other))
          .contains("different clusters", other);
    }
    assertThat(erased).isEmpty();
  }

  @Test
  void shouldNotAcceptTheConfirmationOfAnotherClusterWithoutLogs() {
    String other = startOtherCluster();

    assertThat(
            shell.fails(
                Exit.FAILED,
                "erase --deleted-logs --node",
                TestCluster.address(cluster.servers.get(0)) + "," + other))
        .contains("different clusters", other);
  }

  /** Starts a cluster with the same name whose only member is n2, and returns its endpoint. */
  private String startOtherCluster(String... logs) {
    RaftLogNode.Builder builder = TestCluster.singleNode("n2").storage(storage("other"));
    Stream.of(logs).forEach(builder::log);
    String address = TestCluster.address(cluster.serve(cluster.start(builder)));
    shell.ok("status --wait 30s --node", address);
    return address;
  }

  @Test
  void shouldStartNothingWithWrongArgumentsOrTheReadOnlyToken() {
    shell.fails(Exit.USAGE, "erase");
    shell.fails(Exit.USAGE, "erase orders");
    shell.fails(Exit.USAGE, "erase orders --before 1 --deleted-logs");
    shell.environment.put("RAFTLOG_TOKEN", READ_ONLY_TOKEN);
    shell.fails(Exit.DENIED, "erase orders --before 1");
    shell.fails(Exit.DENIED, "erase --deleted-logs");

    assertThat(erased).isEmpty();
  }
}
