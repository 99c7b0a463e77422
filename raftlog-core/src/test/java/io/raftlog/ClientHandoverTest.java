package io.raftlog;

import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.ServedCluster.MEMBERS;
import static io.raftlog.ServedCluster.thrownBy;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.remote.proto.Request;
import io.raftlog.internal.remote.proto.Submit;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests when a client fails over from a member that still responds, and when it stays. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ClientHandoverTest {
  private static final byte[] COMMAND = bytes("command");

  private final ServedCluster cluster = new ServedCluster(TestCluster.CALM);
  private final PinnedDialer dialer = new PinnedDialer(cluster.network, "n1", "n2", "n3");
  private final RaftLogClient client = cluster.client("c1", ServedCluster.TOKEN, dialer);
  private final CompletableFuture<Void> entered = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  @AfterEach
  void close() {
    released.complete(null);
    cluster.close();
  }

  @Test
  void shouldFinishOpenCommandsBeforeClosing() {
    start(LOG, this::block, () -> {});
    Request.Builder submit = Request.newBuilder().setSubmit(Submit.getDefaultInstance());
    try (RawClient other = new RawClient(cluster, ServedCluster.TOKEN)) {
      CompletableFuture<Answer> open = client.commands(LOG).submit(COMMAND);
      long openOfOther = other.send(submit);
      await().atMost(SOON).until(() -> cluster.payloads("n2").size() == 2);
      dialer.allowFailover(client);

      CompletableFuture<Void> closed =
          CompletableFuture.runAsync(
              () -> cluster.stopServing("n1"), task -> new Thread(task).start());
      await().atMost(SOON).until(() -> other.awaitReply(0).getClosing());
      CompletableFuture<Answer> next = client.commands(LOG).submit(COMMAND);
      released.complete(null);

      assertThat(get(open).offset()).isLessThan(get(next).offset());
      assertThat(other.awaitReply(openOfOther).hasAnswered()).isTrue();
      get(closed);
      assertThat(cluster.payloads("n2")).hasSize(3);
    }
  }

  @Test
  void shouldCloseEvenIfACommandNeverFinishes() {
    start(LOG, this::block, () -> {});
    CompletableFuture<Answer> open = client.commands(LOG).submit(COMMAND);
    get(entered);
    dialer.allowFailover(client);

    cluster.stopServing("n1");

    failure(open, AppendOutcomeUnknownException.class);
  }

  @Test
  void shouldSpreadOutAfterARollingRestartWithoutFailuresOrReassignments() {
    start(LOG, () -> {}, () -> {});
    dialer.allowFailover(client);
    List<RaftLogClient> pods = new ArrayList<>(List.of(client));
    IntStream.range(1, 12).forEach(i -> pods.add(cluster.client("pod" + i)));
    List<ConsumerFeed> feeds =
        pods.stream().map(pod -> pod.log(LOG).consume(pod.id().value(), record -> {})).toList();
    await()
        .atMost(SOON)
        .until(
            () ->
                feeds.stream()
                    .allMatch(feed -> feed.status().state() == ConsumerStatus.State.ACTIVE));
    List<CompletableFuture<Answer>> answers = new ArrayList<>();
    Runnable work =
        () -> {
          pods.forEach(pod -> answers.add(pod.commands(LOG).submit(COMMAND)));
          assertThat(feeds).allMatch(feed -> feed.status().slices().size() == 1);
        };

    for (String member : MEMBERS) {
      work.run();
      cluster.stopServing(member);
      await().atMost(SOON).until(() -> pods.stream().allMatch(RaftLogClient::isReady));
      cluster.serve(member);
    }

    await()
        .atMost(SOON)
        .pollInSameThread()
        .until(
            () -> {
              work.run();
              return MEMBERS.stream()
                  .allMatch(member -> pods.stream().filter(pod -> isOn(pod, member)).count() >= 3);
            });
    answers.forEach(TestCluster::get);
    assertThat(cluster.payloads("n1")).hasSameSizeAs(answers);
  }

  @Test
  void shouldStayConnectedWhenAStateMachineHasStoppedOnAllMembers() {
    start(LOG, this::block, () -> {});
    get(cluster.node("n1").createLog("broken"));
    start("broken", ClientHandoverTest::crash, ClientHandoverTest::crash);
    MEMBERS.forEach(id -> thrownBy(cluster.node(id).commands("broken").submit(COMMAND)));
    CompletableFuture<Answer> open = client.commands(LOG).submit(COMMAND);
    get(entered);
    dialer.allowFailover(client);

    assertThat(thrownBy(client.commands("broken").ask("any", COMMAND, ReadOptions.DEFAULT)))
        .isInstanceOf(StateMachineStoppedException.class);

    released.complete(null);
    get(open);
    // The member may have reported the blocked state machine as stalled, until its next reply.
    await().atMost(SOON).until(() -> client.problem().isEmpty());
    assertThat(isOn(client, "n1")).isTrue();
  }

  @Test
  void shouldNotBeReadyWhenTheStateMachineOfItsOnlyLogHasStopped() {
    start(LOG, ClientHandoverTest::crash, ClientHandoverTest::crash);
    MEMBERS.forEach(id -> thrownBy(cluster.node(id).commands(LOG).submit(COMMAND)));
    thrownBy(client.log("missing").read(0));
    dialer.allowFailover(client);

    thrownBy(client.commands(LOG).ask("any", COMMAND, ReadOptions.DEFAULT));

    await().atMost(SOON).until(() -> client.problem().orElse("").contains("state machine"));
  }

  @Test
  void shouldFailOverToAMemberWhoseStateMachineWorks() {
    start(LOG, ClientHandoverTest::crash, () -> {});
    thrownBy(cluster.node("n1").commands(LOG).submit(COMMAND));
    dialer.allowFailover(client);

    get(client.commands(LOG).submit(COMMAND));

    assertThat(isOn(client, "n1")).isFalse();
    assertThat(cluster.payloads("n2")).hasSize(2);
  }

  @Test
  void shouldForgetMissingLogsUnlessTheApplicationKeepsThem() {
    RaftLog kept = client.log("late");
    WeakReference<RaftLog> dropped = new WeakReference<>(client.log("typo"));

    IntStream.range(0, 200)
        .mapToObj(i -> client.log("missing-" + i).read(0))
        .toList()
        .forEach(ServedCluster::thrownBy);

    await()
        .atMost(SOON)
        .pollInterval(Duration.ofMillis(600))
        .until(
            () -> {
              System.gc();
              return dropped.refersTo(null);
            });
    assertThat(client.log("late")).isSameAs(kept);
    get(cluster.node("n1").createLog("late"));
    TestCluster.assertAppended(0, get(kept.append("p", 0, COMMAND)));
  }

  private static boolean isOn(RaftLogClient client, String member) {
    return client.member().equals(Optional.of(new NodeId(member)));
  }

  private void start(String logId, Runnable onFirstMember, Runnable onOthers) {
    await()
        .atMost(SOON)
        .until(() -> MEMBERS.stream().allMatch(id -> cluster.node(id).logs().contains(logId)));
    MEMBERS.stream()
        .map(
            id ->
                cluster
                    .node(id)
                    .replicated(
                        logId, () -> new Machine(id.equals("n1") ? onFirstMember : onOthers)))
        .toList()
        .forEach(machine -> get(machine.query(ReadOptions.DEFAULT, state -> true)));
  }

  private void block() {
    entered.complete(null);
    released.join();
  }

  private static void crash() {
    throw new IllegalStateException("a bug in the state machine");
  }

  private record Machine(Runnable onCall) implements StateMachine, NamedQueries {
    @Override
    public byte[] apply(LogRecord command) {
      onCall.run();
      return COMMAND;
    }

    @Override
    public byte[] answer(String name, byte[] arguments) {
      onCall.run();
      return arguments;
    }

    @Override
    public void save(DataOutputStream out) {}

    @Override
    public void load(DataInputStream in) {}
  }
}
