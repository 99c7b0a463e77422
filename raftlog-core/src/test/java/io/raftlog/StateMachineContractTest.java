package io.raftlog;

import static io.raftlog.MachineCluster.text;
import static io.raftlog.MachineCluster.thrown;
import static io.raftlog.MachineCluster.until;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Tests the commands, request ids, queries and timers of replicated state machines. */
class StateMachineContractTest {
  @Test
  void shouldAnswerEachSubmitterOnEveryNodeInTheOrderOfItsCalls() {
    try (MachineCluster cluster = new MachineCluster(StateOptions.DEFAULT)) {
      Map<String, CompletableFuture<Answer>> answers = new LinkedHashMap<>();
      for (int i = 100; i < 400; i++) {
        String node = "n" + (1 + i % 3);
        answers.put(node + i, cluster.on(node).submit(bytes(node + i)));
      }
      answers.values().forEach(TestCluster::get);

      List<String> lines = cluster.lines("n1");
      assertThat(lines).hasSize(300).isEqualTo(cluster.lines("n2")).isEqualTo(cluster.lines("n3"));
      answers.forEach(
          (command, answer) ->
              assertThat(text(get(answer))).isEqualTo("" + (lines.indexOf(command) + 1)));
      assertThat(lines).filteredOn(line -> line.startsWith("n2")).isSorted();
    }
  }

  @Test
  void shouldDeduplicateARequestAndRejectAConflictingOrExcessOne() {
    try (MachineCluster cluster = new MachineCluster(StateOptions.DEFAULT.withMaxRequests(2))) {
      Answer first = get(cluster.on("n1").submit("r1", bytes("a")));
      get(cluster.on("n1").submit("r2", bytes("b")));
      get(cluster.on("n2").snapshot());
      cluster.restartMachine("n2");

      assertThat(get(cluster.on("n2").submit("r1", bytes("a")))).isEqualTo(first);
      assertThat(
              failure(cluster.on("n2").submit("r1", bytes("x")), SequenceReusedException.class)
                  .offset())
          .isEqualTo(first.offset());
      failure(cluster.on("n3").submit("r3", bytes("c")), BackpressureException.class);
      cluster.assertLines("a", "b");
    }
  }

  @Test
  void shouldFreeCapacityOnlyWhenARequestIdExpires() {
    try (MachineCluster cluster =
        new MachineCluster(
            1,
            TestCluster.fast(),
            StateOptions.DEFAULT
                .withMaxRequestBytes(3)
                .withRequestExpiry(Duration.ofMillis(300)))) {
      cluster.submit("n1", "ready");
      long before = System.nanoTime();
      get(cluster.on("n1").submit("r1", bytes("a")));

      until(() -> thrown(cluster.on("n1").submit("r2", bytes("b"))) == null);

      assertThat(Duration.ofNanos(System.nanoTime() - before))
          .isGreaterThan(Duration.ofMillis(290));
      cluster.assertLines("ready", "a", "b");
    }
  }

  @Test
  void shouldRunATimerInAnIdleLogWhoseLeaderHasNoStateMachine() {
    try (MachineCluster cluster = new MachineCluster(StateOptions.DEFAULT)) {
      String leader = cluster.nodes.awaitLeader();
      List<String> others = cluster.nodes.others(leader);
      cluster.on(leader).close();
      var rang =
          cluster
              .on(others.get(0))
              .await(ledger -> ledger.lines.stream().skip(1).findFirst(), SOON);

      cluster.submit(others.get(1), "alarm 50");

      assertThat(get(rang).orElseThrow()).matches("rang late by \\d+");
      cluster.startMachine(leader);
      cluster.assertLines("alarm 50", get(rang).orElseThrow());
    }
  }

  @Test
  void shouldAnswerOnlyLocalQueriesOnAPartitionedNode() {
    try (MachineCluster cluster = new MachineCluster(StateOptions.DEFAULT)) {
      cluster.submit("n1", "a");
      cluster.nodes.network.isolate("n1");
      long offset = cluster.submit("n2", "b").offset();
      ReadOptions brief = ReadOptions.DEFAULT.withTimeout(Duration.ofMillis(100));
      Function<Ledger, Integer> size = ledger -> ledger.lines.size();
      var patient = cluster.on("n1").query(ReadOptions.DEFAULT.withAtLeast(offset + 1), size);

      assertThat(get(cluster.on("n1").query(brief, size))).isEqualTo(1);
      failure(
          cluster.on("n1").query(brief.withAtLeast(offset + 1), size), StaleReadException.class);
      failure(
          cluster.on("n1").query(brief.withConsistency(Consistency.LINEARIZABLE), size),
          NoLeaderException.class);
      cluster.nodes.network.heal();
      assertThat(get(patient)).isEqualTo(2);
    }
  }

  @Test
  void shouldContinueAfterItsProducerIdIsEvicted() {
    try (MachineCluster cluster =
        new MachineCluster(1, TestCluster.fast().maxProducers(1), StateOptions.DEFAULT)) {
      cluster.submit("n1", "a");
      get(cluster.nodes.log("n1").append("other", 0, bytes("b")));

      var third = cluster.on("n1").submit(bytes("c"));
      cluster.submit("n1", "d");

      assertThat(text(get(third))).isEqualTo("3");
      cluster.assertLines("a", "b", "c", "d");
    }
  }

  @Test
  void shouldRejectCallsBeyondItsLimitsAndFailTheWaitingOnesAtClose() {
    try (MachineCluster cluster =
        new MachineCluster(1, TestCluster.fast().maxWaitingReads(1), StateOptions.DEFAULT)) {
      Replicated<Ledger> machine = cluster.on("n1");
      var waiting = machine.await(ledger -> Optional.empty(), Duration.ofDays(1_000_000));

      failure(machine.query(Consistency.LOCAL, ledger -> 1), BackpressureException.class);
      assertThatThrownBy(() -> get(machine.submit(new byte[2 << 20])))
          .hasMessageContaining("maxPayloadBytes");
      assertThatThrownBy(() -> get(machine.submit("", bytes("a"))))
          .hasMessageContaining("request id");
      assertThatThrownBy(() -> cluster.startMachine("n1")).hasMessageContaining("already");
      cluster.nodes.stop("n1");
      failure(waiting, NodeClosedException.class);
      assertThat(failure(machine.submit(bytes("a")), NodeClosedException.class).reason())
          .isEqualTo(NodeClosedException.Reason.NODE_CLOSED);
    }
  }

  @Test
  void shouldSleepWhileItIsIdle() {
    try (MachineCluster cluster = new MachineCluster(1, TestCluster.fast(), StateOptions.DEFAULT)) {
      Replicated<Ledger> machine = cluster.on("n1");
      @SuppressWarnings("deprecation") // threadId() needs Java 19
      long thread = get(machine.query(Consistency.LOCAL, ledger -> Thread.currentThread())).getId();
      LongSupplier sleeps =
          () -> ManagementFactory.getThreadMXBean().getThreadInfo(thread).getWaitedCount();
      long before = sleeps.getAsLong();

      get(machine.await(ledger -> Optional.empty(), Duration.ofSeconds(1)));

      assertThat(sleeps.getAsLong() - before).as("in 20 heartbeat intervals").isLessThan(10);
    }
  }

  @Test
  void shouldSurviveAQueryThatThrowsOrIsNeverAnswered() {
    try (MachineCluster cluster = new MachineCluster(1, TestCluster.fast(), StateOptions.DEFAULT)) {
      assertThat(thrown(cluster.on("n1").query(Consistency.LOCAL, ledger -> ledger.lines.get(0))))
          .isInstanceOf(IndexOutOfBoundsException.class);
      assertThat(get(cluster.on("n1").await(ledger -> Optional.empty(), Duration.ofMillis(20))))
          .isEmpty();
      assertThat(text(cluster.submit("n1", "a"))).isEqualTo("1");
    }
  }
}
