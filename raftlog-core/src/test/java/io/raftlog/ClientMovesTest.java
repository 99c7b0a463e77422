package io.raftlog;

import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.ServedCluster.thrownBy;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a client's guarantees when it fails over to another member. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ClientMovesTest {
  private final ServedCluster cluster = new ServedCluster(TestCluster.CALM);
  private final PinnedDialer dialer = new PinnedDialer(cluster.network, "n1", "n2", "n3");
  private final RaftLogClient client = cluster.client("c1", ServedCluster.TOKEN, dialer);
  private final RaftLog log = client.log(LOG);

  @AfterEach
  void close() {
    cluster.close();
  }

  /** From now on n1 gets the client's requests, but its replies are lost. Allows a failover. */
  private void loseReplies() {
    await().atMost(SOON).until(client::isReady);
    dialer.allowFailover(client);
    cluster.network.cut(new NodeId("n1"), client.id());
  }

  private void awaitAnotherMember() {
    await()
        .atMost(SOON)
        .until(() -> client.member().filter(id -> !id.value().equals("n1")).isPresent());
  }

  private void awaitInLog(int records) {
    await().atMost(SOON).until(() -> cluster.payloads("n2").size() == records);
  }

  @Test
  void shouldAppendOnceAndInOrderWhileMembersComeAndGo() throws InterruptedException {
    Producer producer = get(log.producer("p"));
    List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
    dialer.allowFailover(client);

    for (int i = 0; i < 6_000; i++) {
      byte[] payload = bytes("r" + i);
      appends.add(producer.whenRoom(() -> producer.append(payload)));
      if (i % 1_000 == 999) {
        await().atMost(SOON).pollDelay(Duration.ZERO).until(() -> client.member().isPresent());
        String member = client.member().orElseThrow().value();
        cluster.stopServing(member);
        cluster.serve(member);
        await().atMost(SOON).until(() -> !client.member().equals(Optional.of(new NodeId(member))));
      }
    }

    assertThat(appends.stream().map(append -> get(append).offset()).toList())
        .isEqualTo(LongStream.range(0, 6_000).boxed().toList());
    assertThat(cluster.payloads("n1"))
        .isEqualTo(IntStream.range(0, 6_000).mapToObj(i -> "r" + i).toList());
  }

  @Test
  void shouldReportItsOwnFirstAttemptAsAppended() {
    get(log.append("p", 0, bytes("first")));
    loseReplies();

    AppendResult result = get(log.append("p", 1, bytes("second")));

    TestCluster.assertAppended(1, result);
    awaitAnotherMember();
    assertThat(ServedCluster.text(get(log.read(1)).records().get(0))).isEqualTo("second");
    assertThat(cluster.payloads("n3")).containsExactly("first", "second");
  }

  @Test
  void shouldNotReportAStoredRecordAsNotAppended() {
    Producer producer = get(log.producer("p"));
    cluster.stopServing("n2");
    cluster.stopServing("n3");
    loseReplies();
    CompletableFuture<AppendResult> append = producer.append(bytes("in doubt"));
    awaitInLog(1);

    get(cluster.node("n2").log(LOG).producer("p"));
    cluster.serve("n2");

    failure(append, AppendOutcomeUnknownException.class);
    assertThat(Failure.of(thrownBy(producer.append(bytes("fenced")))).effect())
        .isEqualTo(Failure.Effect.NONE);
    assertThat(cluster.payloads("n3")).containsExactly("in doubt");
  }

  @Test
  void shouldNotReportStoredResultsAsFenced() {
    get(log.append("p", 0, bytes("input")));
    Subscription subscription = get(log.subscription("s"));
    cluster.stopServing("n2");
    cluster.stopServing("n3");
    loseReplies();
    CompletableFuture<Void> commit = subscription.commit(1, List.of(Message.of(bytes("result"))));
    awaitInLog(2);

    get(cluster.node("n2").log(LOG).subscription("s"));
    cluster.serve("n2");

    failure(commit, AppendOutcomeUnknownException.class);
  }

  @Test
  void shouldKeepAFencedProducerFencedOnTheNextMember() {
    Producer old = get(log.producer("p"));
    Producer successor = get(cluster.node("n3").log(LOG).producer("p"));
    dialer.allowFailover(client);

    cluster.stopServing("n1");
    awaitAnotherMember();

    failure(old.append(bytes("old")), ProducerFencedException.class);
    TestCluster.assertAppended(0, get(successor.append(bytes("new"))));
  }

  @Test
  void shouldNotReadFromAMemberThatLacksItsWrites() {
    await().atMost(SOON).until(client::isReady);
    cluster.network.cut(new NodeId("n1"), new NodeId("n2"));
    cluster.network.cut(new NodeId("n3"), new NodeId("n2"));
    get(log.append("p", 0, bytes("mine")));
    dialer.allowFailover(client);

    cluster.stopServing("n1");

    assertThat(get(log.read(0)).records()).hasSize(1);
    assertThat(client.member()).contains(new NodeId("n3"));
  }

  @Test
  void shouldKeepItsSlicesWhenItsMemberDies() {
    Queue<String> handled = new ConcurrentLinkedQueue<>();
    ConsumeOptions options = ConsumeOptions.DEFAULT.withSlices(4).withLease(Duration.ofMinutes(1));
    ConsumerFeed own =
        log.consume("mails", options, record -> handled.add(ServedCluster.text(record)));
    RaftLog member = cluster.node("n3").log(LOG);
    ConsumerFeed other =
        member.consume("mails", options, record -> handled.add(ServedCluster.text(record)));
    await()
        .atMost(SOON)
        .until(() -> own.status().slices().size() == 2 && other.status().slices().size() == 2);

    dialer.allowFailover(client);
    cluster.node("n1").close();
    get(
        log.appendMessages(
            "p",
            0,
            Stream.of("a", "b", "c", "d").map(TestCluster::bytes).map(Message::of).toList()));

    await()
        .atMost(SOON)
        .untilAsserted(() -> assertThat(handled).containsExactlyInAnyOrder("a", "b", "c", "d"));
    assertThat(member.consumers())
        .extracting(status -> status.node().value())
        .containsExactly("c1", "n3");
    client.close();
    await().atMost(SOON).until(() -> own.status().state() == ConsumerStatus.State.STOPPED);
  }

  @Test
  void shouldGiveTheSlicesOfASilentClientToAnotherAfterItsLease() {
    ConsumeOptions options = ConsumeOptions.DEFAULT.withLease(Duration.ofSeconds(2));
    ConsumerFeed first = log.consume("mails", options, record -> {});
    await().atMost(SOON).until(() -> first.status().state() == ConsumerStatus.State.ACTIVE);
    ConsumerFeed second = cluster.client("c2").log(LOG).consume("mails", options, record -> {});

    cluster.network.isolate(client.id());

    await().atMost(SOON).until(() -> second.status().state() == ConsumerStatus.State.ACTIVE);
    await().atMost(SOON).until(() -> first.status().state() != ConsumerStatus.State.ACTIVE);
  }

  @Test
  void shouldRetryOnlyACommandWithARequestId() {
    ServedCluster.MEMBERS.forEach(id -> cluster.node(id).replicated(LOG, Counter::new));
    Commands commands = client.commands(LOG);
    get(commands.submit(bytes("first")));
    loseReplies();

    CompletableFuture<Answer> plain = commands.submit(bytes("plain"));
    CompletableFuture<Answer> named = commands.submit("request-1", bytes("named"));

    failure(plain, AppendOutcomeUnknownException.class);
    assertThat(get(named).value()).containsExactly(3);
    assertThat(get(commands.ask("count", new byte[0], ReadOptions.DEFAULT))).containsExactly(3);
    assertThat(thrownBy(commands.ask("other", new byte[0], ReadOptions.DEFAULT)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("no query other");
  }

  @Test
  @Tag("long")
  void shouldFailOverFromAMemberWhoseStateMachineHangs() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    cluster.node("n1").replicated(LOG, () -> new Ledger(line -> released.join()));
    List.of("n2", "n3")
        .forEach(id -> cluster.node(id).replicated(LOG, () -> new Ledger(line -> {})));
    dialer.allowFailover(client);
    try {
      CompletableFuture<Answer> answer = client.commands(LOG).submit("request-1", bytes("a"));

      await().atMost(SOON).until(() -> client.problem().orElse("").contains("state machine"));

      assertThat(get(answer).value()).isEqualTo(bytes("1"));
      awaitAnotherMember();
    } finally {
      released.complete(null);
    }
  }

  @Test
  void shouldReserveRequestIdCapacityForMembers() {
    StateOptions options = StateOptions.DEFAULT.withMaxRequests(4);
    ServedCluster.MEMBERS.forEach(id -> cluster.node(id).replicated(LOG, Counter::new, options));
    Commands commands = client.commands(LOG);
    List.of("a", "b").forEach(id -> get(commands.submit(id, bytes(id))));
    cluster.rights.put("other", ClientRights.of("other").allowAll("*"));
    get(cluster.client("c2", "other", "n1").commands(LOG).submit("c", bytes("c")));

    assertThat(failure(commands.submit("d", bytes("d")), BackpressureException.class))
        .hasMessageContaining("the share of all clients is full");

    assertThat(get(commands.submit("a", bytes("a"))).value()).containsExactly(1);
    assertThat(get(cluster.node("n1").commands(LOG).submit("own", bytes("own"))).value())
        .containsExactly(4);
  }

  @Test
  void shouldResumeASubscriptionWhenItsTokenIsValidAgain() {
    Queue<LogRecord> received = new ConcurrentLinkedQueue<>();
    Feed feed = log.subscribe(StartAt.earliest(), received::add);
    get(log.append("p", 0, bytes("before")));
    await().atMost(SOON).until(() -> received.size() == 1);
    dialer.allowFailover(client);
    ClientRights rights = cluster.rights.remove(ServedCluster.TOKEN);
    cluster.stopServing("n1");
    await().atMost(SOON).until(() -> thrownBy(log.read(0)) instanceof AccessRefusedException);

    cluster.rights.put(ServedCluster.TOKEN, rights);
    get(cluster.node("n2").log(LOG).append("p", 1, bytes("after")));

    await().atMost(SOON).until(() -> received.size() == 2);
    assertThat(feed.ended()).isNotDone();
  }

  @Test
  void shouldEndTheHandlesOfALogThatWasReplacedMeanwhile() {
    get(cluster.node("n1").createLog("topic"));
    RaftLog old = client.log("topic");
    get(old.append("p", 0, bytes("old")));
    Feed feed = old.subscribe(StartAt.earliest(), record -> {});
    cluster.network.isolate(client.id());
    get(cluster.node("n1").deleteLog("topic"));
    get(cluster.node("n1").createLog("topic"));

    cluster.network.heal();

    assertThat(failure(feed.ended(), LogFailedException.class).reason())
        .isEqualTo(LogFailedException.Reason.LOG_DELETED);
    failure(old.append("p", 1, bytes("late")), LogFailedException.class);
    TestCluster.assertAppended(0, get(client.log("topic").append("p", 0, bytes("new"))));
  }

  @Test
  void shouldReportAMissingLogImmediately() {
    assertThat(thrownBy(client.log("ordres").append("p", 0, bytes("lost"))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("has no log \"ordres\"")
        .extracting(Failure::of)
        .returns(Failure.Effect.NONE, Failure::effect)
        .returns(Failure.Retry.LATER, Failure::retry);
    Feed feed = client.log("ordres").subscribe(StartAt.earliest(), record -> {});
    assertThat(thrownBy(feed.ended())).hasMessageContaining("has no log");
    await().atMost(SOON).until(client::isReady);
    assertThat(client.logs()).containsExactly(LOG);
  }

  private static final class Counter implements StateMachine, NamedQueries {
    private byte count;

    @Override
    public byte[] apply(LogRecord command) {
      return new byte[] {++count};
    }

    @Override
    public byte[] answer(String name, byte[] arguments) {
      if (!name.equals("count")) {
        throw new IllegalArgumentException("no query " + name);
      }
      return new byte[] {count};
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeByte(count);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      count = in.readByte();
    }
  }
}
