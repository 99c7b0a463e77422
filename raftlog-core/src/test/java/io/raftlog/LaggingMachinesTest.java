package io.raftlog;

import static io.raftlog.MachineCluster.until;
import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.memory.MemoryNetwork;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests readiness during an import that slow state machines cannot keep up with. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class LaggingMachinesTest {
  private final MachineCluster cluster =
      new MachineCluster(3, TestCluster.calm(), StateOptions.DEFAULT);
  private volatile Set<String> slow = Set.of("n1", "n2", "n3");
  private volatile Set<String> hung = Set.of();

  @BeforeEach
  void start() throws Exception {
    for (String id : cluster.nodes.members()) {
      cluster.awaitPhase(id, StateStatus.Phase.RUNNING);
      node(id).awaitReady(SOON);
    }
    cluster.hook =
        (id, event) -> {
          do {
            LockSupport.parkNanos(slow.contains(id) ? 20_000_000 : 0);
          } while (hung.contains(id));
        };
  }

  @AfterEach
  void close() {
    hung = Set.of();
    slow = Set.of();
    cluster.close();
  }

  @Test
  void shouldStayReadyUntilAnotherMemberKeepsUp() {
    beginImport();

    awaitReadyMembers("n1", "n2", "n3");
    assertThat(NodeInternals.of(node("n1")).unreadyReason()).isEmpty();
    until(
        () ->
            get(node("n1").members().status()).members().stream()
                .allMatch(member -> member.problem().orElse("").contains("state machine lags")));

    slow = Set.of("n3");
    awaitReadyMembers("n1", "n2");
  }

  @Test
  void shouldNotMistakeSlowCommandsForAHang() {
    cluster.hook =
        (id, event) -> {
          long end = System.nanoTime() + 500_000_000;
          while (slow.contains(id) && end - System.nanoTime() > 0) {
            LockSupport.parkNanos(end - System.nanoTime());
          }
        };
    beginImport();

    Awaitility.await().atMost(SOON).during(Duration.ofSeconds(3)).until(node("n1")::isReady);
  }

  @Test
  void shouldBecomeUnreadyWhenItHangsWhileAllLag() {
    beginImport();

    hung = Set.of("n3");

    awaitReadyMembers("n1", "n2");
  }

  @Test
  void shouldNotBeReadyWhileReplayingCommandsThatItMissed() {
    cluster.nodes.stop("n3");
    beginImport();

    // A node can become ready before the application starts its state machine.
    cluster.nodes.start("n3");
    until(node("n3")::isReady);
    cluster.startMachine("n3");

    until(
        () -> {
          assertThat(node("n3").isReady()).isFalse();
          return cluster.on("n3").status().nextOffset() > 150;
        });
    awaitReadyMembers("n1", "n2");
    slow = Set.of();
    awaitReadyMembers("n1", "n2", "n3");
  }

  @Test
  void shouldKeepClientsReady() {
    MemoryNetwork port = new MemoryNetwork();
    String token = "token-of-the-tests";
    node("n1")
        .serveClients(
            port.listen(), ClientAccess.ofToken(token, ClientRights.of("all").allowAll("*")));
    try (RaftLogClient client =
        RaftLogClient.builder().cluster("test").token(token).transport(port.dial("n1")).start()) {
      get(client.commands(LOG).submit(bytes("a")));

      beginImport();

      // The client learns of its member's health with a delay.
      Awaitility.await().atMost(SOON).during(Duration.ofSeconds(3)).until(client::isReady);
      hung = Set.of("n1");
      until(() -> !client.isReady());
    }
  }

  /** A restarted member waits out the backlog, so each restart gets a new import. */
  @Test
  @Tag("full")
  void shouldAlwaysHaveAReadyMemberDuringARollingRestart() throws Exception {
    List<String> members = cluster.nodes.members();
    List<RaftLogNode> probed =
        new CopyOnWriteArrayList<>(members.stream().map(this::node).toList());
    BooleanSupplier anyReady = () -> probed.stream().anyMatch(RaftLogNode::isReady);
    var prober = Executors.newSingleThreadScheduledExecutor();
    try {
      // Readiness can move to a member that the first pass has already probed.
      var probes =
          prober.scheduleWithFixedDelay(
              () ->
                  assertThat(IntStream.range(0, 2).anyMatch(pass -> anyReady.getAsBoolean()))
                      .as("a member is ready")
                      .isTrue(),
              0,
              10,
              TimeUnit.MILLISECONDS);
      for (String restarted : members) {
        cluster.hook =
            (id, command) -> LockSupport.parkNanos(command.equals(restarted) ? 20_000_000 : 0);
        beginImport(restarted, 350);
        until(() -> probed.stream().allMatch(RaftLogNode::isReady));

        probed.remove(node(restarted));
        cluster.nodes.stop(restarted);
        // As the manual asks, the state machine starts before the node can become ready.
        cluster.nodes.network.isolate(restarted);
        cluster.start(restarted);
        cluster.nodes.network.heal();
        probed.add(node(restarted));

        until(node(restarted)::isReady);
        assertThat(cluster.on(restarted).status().nextOffset())
            .isGreaterThanOrEqualTo(350L * (members.indexOf(restarted) + 1));
        until(() -> members.stream().allMatch(id -> cluster.on(id).status().isReady()));
      }
      if (probes.isDone()) {
        probes.get(); // throws the failed probe's assertion
      }
    } finally {
      prober.shutdownNow();
    }
    cluster.assertLines(
        members.stream()
            .flatMap(id -> Collections.nCopies(350, id).stream())
            .toArray(String[]::new));
  }

  /** Begins an import that outlasts the test on each slow state machine. */
  private void beginImport() {
    beginImport("a", 6_000);
  }

  private void beginImport(String command, int count) {
    get(
        cluster
            .nodes
            .log("n1")
            .appendMessages(
                "import-" + command, 0, Collections.nCopies(count, Message.of(bytes(command)))));
    until(
        () -> cluster.nodes.running().stream().noneMatch(id -> cluster.on(id).status().isReady()));
  }

  private void awaitReadyMembers(String... expected) {
    awaitLasting(
        () ->
            cluster.nodes.members().stream()
                .filter(id -> node(id).isReady())
                .toList()
                .equals(List.of(expected)));
  }

  /** Waits until a condition has held for several of the members' polls. */
  private static void awaitLasting(Callable<Boolean> condition) {
    Awaitility.await().atMost(SOON).during(Duration.ofSeconds(1)).until(condition);
  }

  private RaftLogNode node(String id) {
    return cluster.nodes.node(id);
  }
}
