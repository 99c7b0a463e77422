package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.spi.NodeStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code raftlog erase} on two voters. */
@Tag("slow")
class EraseCommandTest {
  private static final String READ_ONLY_TOKEN = "read-only-0123456789";

  private final Shell shell = new Shell();
  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftLogNode> nodes = new ArrayList<>();
  private final List<AdminServer> servers = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();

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
    RaftLogNode.Builder builder = RaftLogNode.builder(id).cluster("test");
    Stream.of("n1", "n2", id).distinct().forEach(member -> builder.member(member, member));
    RaftLogNode node =
        builder
            .transport(network.transport())
            .storage(storage(id))
            .log("orders", Shell.QUICK)
            .start();
    nodes.add(node);
    AdminServer server =
        AdminServer.builder(node)
            .address("127.0.0.1:0")
            .token(Shell.TOKEN)
            .readOnlyToken(READ_ONLY_TOKEN)
            .start();
    servers.add(server);
    addresses.add("127.0.0.1:" + server.address().getPort());
    shell.environment.put("RAFTLOG_NODES", String.join(",", addresses));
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

  @AfterEach
  void close() {
    servers.forEach(AdminServer::close);
    nodes.forEach(RaftLogNode::close);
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
    nodes.get(0).members().addLearner("n3", "n3").join();

    assertThat(shell.ok("erase --deleted-logs --json").lines())
        .hasSize(3)
        .contains("{\"node\":\"n3\",\"confirmed\":true}");
    assertThat(shell.fails(Exit.FAILED, "erase orders --before 1 --node", addresses.get(0)))
        .contains("n1: erased", "n2: NOT CONFIRMED", "n3: NOT CONFIRMED", "stored on n2, n3");
    servers.get(2).close();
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
      assertThat(shell.fails(Exit.FAILED, command, addresses.get(0) + "," + other))
          .contains("different clusters", other);
    }
    assertThat(erased).isEmpty();
  }

  @Test
  void shouldNotAcceptTheConfirmationOfAnotherClusterWithoutLogs() {
    String other = startOtherCluster();

    assertThat(
            shell.fails(Exit.FAILED, "erase --deleted-logs --node", addresses.get(0) + "," + other))
        .contains("different clusters", other);
  }

  /** Starts a cluster with the same name whose only member is n2, and returns its endpoint. */
  private String startOtherCluster(String... logs) {
    RaftLogNode.Builder builder = RaftLogNode.builder("n2").cluster("test").member("n2", "n2");
    Stream.of(logs).forEach(builder::log);
    RaftLogNode node =
        builder.transport(new MemoryNetwork().transport()).storage(storage("other")).start();
    nodes.add(node);
    AdminServer server =
        AdminServer.builder(node).address("127.0.0.1:0").token(Shell.TOKEN).start();
    servers.add(server);
    String address = "127.0.0.1:" + server.address().getPort();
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
