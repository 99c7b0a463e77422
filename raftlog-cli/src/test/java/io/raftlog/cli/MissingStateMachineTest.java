package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ClientRights;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.admin.AdminServer;
import io.raftlog.internal.shared.ReplicaReport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the diagnosis and repair of a log on which a state machine was started by mistake. */
@Tag("slow")
class MissingStateMachineTest {
  private static final LogOptions OPTIONS =
      LogOptions.builder()
          .electionTimeout(Duration.ofMillis(500))
          .heartbeatInterval(Duration.ofMillis(50))
          .build();

  private static final class Stateless implements StateMachine {
    @Override
    public byte[] apply(LogRecord record) {
      return new byte[0];
    }

    @Override
    public void save(DataOutputStream out) {}

    @Override
    public void load(DataInputStream in) {}
  }

  @RegisterExtension final TestCluster cluster = new TestCluster();
  private final Shell shell = new Shell();
  private final List<RaftLogNode> nodes = List.of(startNode("n1"), startNode("n2"));
  private final List<AdminServer> servers = nodes.stream().map(cluster::serve).toList();
  private Replicated<Stateless> mistake;

  private RaftLogNode startNode(String id) {
    return cluster.start(cluster.builder(id, "n1", "n2").log("orders", OPTIONS));
  }

  @BeforeEach
  void markTheLog() {
    shell.connectTo(servers);
    mistake = nodes.get(1).replicated("orders", Stateless::new);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                nodes.stream()
                    .allMatch(n -> n.isReady() && ReplicaReport.of(n, "orders").hasStateMachine()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldWarnThenReportRejectedClientsUntilTheStateMachineIsRemoved(boolean maySubmit) {
    mistake.close();
    assertThat(shell.ok("status --wait 1m"))
        .contains("WARNING: log orders has a state machine that is not running on n1, n2")
        .contains("raftlog machine remove orders")
        .doesNotContain("PROBLEM", "Healthy");
    ClientRights producer =
        ClientRights.of("shop").allow(ClientRights.Action.APPEND, "orders", "p");
    ClientRights rights =
        maySubmit ? producer.allow(ClientRights.Action.SUBMIT, "orders") : producer;
    nodes.get(0).serveClients(cluster.network.listen(), token -> Optional.of(rights));
    try (RaftLogClient client =
        RaftLogClient.builder()
            .cluster("test")
            .token("any")
            .transport(cluster.network.dial())
            .start()) {
      var unused = client.log("orders").append("p", 0, new byte[1]).exceptionally(rejected -> null);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> shell.ok("status --wait 1m").contains("PROBLEM"));
      assertThat(shell.fails(Exit.PROBLEM_FOUND, "status"))
          .contains("not running on n1, so the appends of clients are rejected");
      assertThat(shell.fails(Exit.USAGE, "machine remove orders")).contains("Nothing was changed");

      shell.ok("machine remove orders --yes");

      assertThat(client.log("orders").append("p", 0, new byte[1]))
          .succeedsWithin(Duration.ofMinutes(1));
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> shell.ok("status --wait 1m").contains("Healthy"));
    assertThat(shell.ok("machine remove orders --yes")).contains("has no state machine");
  }

  @Test
  void shouldNotRemoveAStateMachineThatAMemberRunsOrMayRun() {
    assertThat(shell.fails(Exit.FAILED, "machine remove orders --yes"))
        .contains("is running on [n2]");

    shell.connectTo(servers.subList(0, 1));
    assertThat(shell.fails(Exit.FAILED, "machine remove orders --yes"))
        .contains("cannot check whether [n2]");

    assertThat(nodes).allMatch(node -> ReplicaReport.of(node, "orders").hasStateMachine());
  }
}
