package io.raftlog;

import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.internal.shared.ReplicaReport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** No call puts a record into a log whose typed state machine cannot decode it. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class UndecodableCommandTest {
  private static final byte[] BAD = bytes("times 3");

  private static final List<Function<RaftLogs, CompletableFuture<?>>> WRITES =
      List.of(
          logs -> logs.commands(LOG).submit(BAD),
          logs -> logs.commands(LOG).submit("id", BAD),
          logs ->
              logs.log(LOG)
                  .appendMessages("plain", 0, List.of(Message.ofText("1"), Message.of(BAD))),
          logs ->
              logs.log(LOG)
                  .appendMessages("plain", 0, List.of(Message.of(BAD).withHeader("h", bytes("1")))),
          logs -> get(logs.log(LOG).producer("registered")).append(BAD),
          logs -> get(logs.log(LOG).subscription("results")).commit(1, List.of(Message.of(BAD))));

  @Test
  void shouldRejectEveryKindOfWriteOnAMemberAndOnAClient() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      var sum = cluster.node("n1").replicatedTyped(LOG, TypedMachineTest.Sum::new);
      RaftLogClient client = cluster.client("newer", ServedCluster.TOKEN, "n1");
      get(sum.submit(2L));

      for (RaftLogs logs : List.of(cluster.node("n1"), client)) {
        assertThat(WRITES)
            .allSatisfy(
                write ->
                    assertThatThrownBy(() -> get(write.apply(logs)))
                        .hasStackTraceContaining("cannot be decoded"));
      }

      get(
          client
              .log(LOG)
              .appendMessages("plain", 0, List.of(Message.of(bytes("3")).withHeader("h", BAD))));
      assertThat(get(sum.submit(4L)).value()).isEqualTo(9);
      assertThat(cluster.payloads("n1")).containsExactly("2", "3", "4");
    }
  }

  @Test
  void shouldKeepCheckingUntilTheStateMachineIsRemoved() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      RaftLog log = cluster.client("newer", ServedCluster.TOKEN, "n1").log(LOG);
      try (var sum = cluster.node("n1").replicated(LOG, TypedMachineTest.Sum::new)) {
        get(sum.submit(bytes("2")));
      }

      assertThat(Failure.of(ServedCluster.thrownBy(log.append("p", 0, BAD))).effect())
          .isEqualTo(Failure.Effect.NONE);

      get(cluster.node("n1").removeStateMachine(LOG));
      get(log.append("p", 0, BAD));
    }
  }

  @Test
  void shouldThrottleAClientUntilItsMemberHasStartedTheStateMachine() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      RaftLogClient client = cluster.client("newer", ServedCluster.TOKEN, "n2");
      get(cluster.node("n1").createLog("sums", TestCluster.CALM));
      get(cluster.node("n2").createLog("sums"));
      var sum = cluster.node("n1").replicatedTyped("sums", TypedMachineTest.Sum::new);
      get(sum.submit(2L));
      RaftLog log = client.log("sums");
      Subscription results = get(log.subscription("results"));

      var append = log.append("bad", 0, BAD);
      var commit = results.commit(1, List.of(Message.of(BAD)));
      var valid = log.append("good", 0, bytes("3"));
      // This round trip lets the member receive the writes first.
      get(log.subscription("later"));
      cluster.node("n2").replicatedTyped("sums", TypedMachineTest.Sum::new);

      assertThat(ServedCluster.thrownBy(append)).hasStackTraceContaining("cannot be decoded");
      assertThat(ServedCluster.thrownBy(commit)).hasStackTraceContaining("cannot be decoded");
      get(valid);
      assertThat(get(sum.submit(4L)).value()).isEqualTo(9);
    }
  }

  @Test
  void shouldNeverAcceptAnUncheckedRecordFromAClient() {
    try (ServedCluster cluster =
        new ServedCluster(TestCluster.calm().appendTimeout(Duration.ofSeconds(3)).build())) {
      var sum = cluster.node("n1").replicatedTyped(LOG, TypedMachineTest.Sum::new);
      get(sum.submit(2L));
      RaftLog log = cluster.client("newer", ServedCluster.TOKEN, "n2").log(LOG);

      assertThat(ServedCluster.thrownBy(log.append("p", 0, BAD)))
          .isInstanceOf(BackpressureException.class)
          .hasMessageContaining("has not started its state machine");
      assertThat(get(sum.submit(4L)).value()).isEqualTo(6);
    }
  }

  @Test
  void shouldFailOverFromAMemberThatNeverStartsTheStateMachine() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      var sum = cluster.node("n1").replicatedTyped(LOG, TypedMachineTest.Sum::new);
      get(sum.submit(2L));
      PinnedDialer dialer = new PinnedDialer(cluster.network, "n2", "n1");
      RaftLogClient client = cluster.client("newer", ServedCluster.TOKEN, dialer);
      RaftLog log = client.log(LOG);
      dialer.allowFailover(client);

      get(log.append("p", 0, bytes("3")));

      assertThat(get(sum.submit(4L)).value()).isEqualTo(9);
    }
  }

  @Test
  void shouldNotMarkALogWhoseFirstCommandCannotBeDecoded() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      RaftLogNode node = cluster.node("n1");
      get(node.log(LOG).append("p", 0, BAD));

      try (var sum = node.replicated(LOG, TypedMachineTest.Sum::new)) {
        assertThat(ServedCluster.thrownBy(sum.query(Consistency.LOCAL, state -> state.sum)))
            .isInstanceOf(StateMachineStoppedException.class)
            .hasMessageContainingAll(
                "check that this is the state machine's log", "machine remove");
        assertThat(get(node.log(LOG).append("local", 0, BAD)).offset()).isEqualTo(1);
      }

      RaftLog log = cluster.client("newer", ServedCluster.TOKEN, "n2").log(LOG);
      assertThat(get(log.append("p", 1, BAD)).offset()).isEqualTo(2);
      assertThat(ReplicaReport.of(node, LOG).hasStateMachine()).isFalse();
    }
  }

  @Test
  void shouldMarkTheLogWhenItsUndecodableFirstCommandIsSkipped() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      RaftLogNode node = cluster.node("n1");
      get(node.log(LOG).appendMessages("p", 0, List.of(Message.of(BAD), Message.ofText("2"))));
      var sums =
          Stream.of("n1", "n2", "n3")
              .map(id -> cluster.node(id).replicated(LOG, TypedMachineTest.Sum::new))
              .toList();
      sums.forEach(sum -> ServedCluster.thrownBy(sum.query(Consistency.LOCAL, state -> 0)));
      assertThat(ReplicaReport.of(node, LOG).hasStateMachine()).isFalse();

      get(sums.get(0).skip(0));

      assertThat(get(sums.get(0).submit(bytes("3"))).value()).isEqualTo(bytes("5"));
      assertThat(ReplicaReport.of(node, LOG).hasStateMachine()).isTrue();
    }
  }

  @Test
  void shouldHonorAnEarlierSkipOfTheFirstCommandAfterARemoval() {
    try (TestCluster cluster = TestCluster.started(1)) {
      RaftLogNode node = cluster.node("n1");
      get(node.log(LOG).append("p", 0, BAD));
      try (var sum = node.replicated(LOG, TypedMachineTest.Sum::new)) {
        ServedCluster.thrownBy(sum.query(Consistency.LOCAL, state -> 0));
        get(sum.skip(0));
      }
      get(node.removeStateMachine(LOG));

      var sum = node.replicatedTyped(LOG, TypedMachineTest.Sum::new);

      assertThat(get(sum.submit(3L)).value()).isEqualTo(3);
    }
  }

  @Test
  void shouldCallTheFactoryOnceWhenItChecksTheFirstCommand() {
    try (TestCluster cluster = TestCluster.started(1)) {
      RaftLogNode node = cluster.node("n1");
      get(node.log(LOG).append("p", 0, bytes("2")));
      TypedMachineTest.Sum only = new TypedMachineTest.Sum();

      var sum = node.replicated(LOG, () -> only);

      assertThat(get(sum.submit(bytes("3"))).value()).isEqualTo(bytes("5"));
    }
  }
}
