package io.raftlog;

import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.support.threads.ErrorOutput;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closing flushes unacknowledged records, and reports those that it abandons. */
@Isolated("replaces System.err")
class CloseTest {
  private static final byte[] RECORD = bytes("1");

  private final ErrorOutput output = new ErrorOutput();
  private final ServedCluster cluster = new ServedCluster(TestCluster.CALM);

  @AfterEach
  void close() {
    output.close();
    cluster.close();
  }

  @Test
  void shouldFlushEveryKindOfAppendBeforeTheFirstConnection() {
    cluster.node("n1").replicatedTyped(LOG, TypedMachineTest.Sum::new);
    cluster.stopServing("n1");
    RaftLogClient client = client(SOON);
    RaftLog log = client.log(LOG);
    log.consume("new-group", record -> {});
    List<CompletableFuture<?>> calls =
        List.of(
            log.append("plain", 0, RECORD),
            log.producer("registered").thenCompose(producer -> producer.append(RECORD)),
            client.commands(LOG).submit(RECORD));

    CompletableFuture<Void> closed = beginClose(client::close);
    cluster.serve("n1");
    get(closed);

    calls.forEach(TestCluster::get);
    assertThat(cluster.payloads("n1")).hasSize(3);
    assertThat(output.text()).doesNotContain("missing from the log");
  }

  @Test
  void shouldFlushAcrossAReconnectAndRejectNewAppends() {
    RaftLogClient client = client(SOON);
    Producer producer = get(client.log(LOG).producer("p"));
    cluster.stopServing("n1");
    producer.append(RECORD).cancel(false);

    CompletableFuture<Void> closed = beginClose(client::close);
    await().atMost(SOON).until(() -> producer.append(RECORD).isCompletedExceptionally());
    failure(client.log(LOG).append("plain", 0, RECORD), NodeClosedException.class);
    cluster.serve("n1");
    get(closed);

    assertThat(cluster.payloads("n1")).isNotEmpty();
    assertThat(output.text()).doesNotContain("missing from the log");
  }

  @Test
  void shouldFlushWhenACallbackClosesTheClient() {
    cluster.stopServing("n1");
    RaftLogClient client = client(Duration.ofSeconds(Long.MAX_VALUE));
    CompletableFuture<Void> closed =
        client
            .log(LOG)
            .append("p", 0, RECORD)
            .thenRun(
                () -> {
                  var unused = client.log(LOG).append("p", 1, RECORD);
                  client.close();
                });

    cluster.serve("n1");
    get(closed);

    assertThat(cluster.payloads("n1")).hasSize(2);
  }

  @Test
  void shouldThrowAndLogHowManyRecordsHaveNoOutcomeAfterTheTimeout() {
    RaftLogClient client = client(Duration.ofMillis(50));
    Producer producer = get(client.log(LOG).producer("p"));
    cluster.stopServing("n1");
    var list = producer.appendMessages(List.of(Message.of(RECORD), Message.of(RECORD)));
    client.log(LOG).append("plain", 0, RECORD).cancel(false);

    assertThatThrownBy(producer::close).isInstanceOf(AppendOutcomeUnknownException.class);
    assertThatThrownBy(client::close).hasMessageContaining("client job was closed with 1 appends");

    failure(list, RaftLogException.class);
    assertThat(output.text())
        .contains(
            "client job was closed with 2 appends that the log has not confirmed",
            "producer \"p\" was closed with 1 appends that the log has not confirmed");
  }

  @Test
  void shouldThrowForRecordsThatAreRejectedDuringTheFlush() {
    cluster.stopServing("n1");
    RaftLogClient client = client(SOON);
    var unused =
        client
            .log("misspelled")
            .appendMessages("p", 0, List.of(Message.of(RECORD), Message.of(RECORD)));

    CompletableFuture<Void> closed = beginClose(client::close);
    cluster.serve("n1");

    assertThatThrownBy(closed::join)
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContaining("client job: 1 appends have failed")
        .hasStackTraceContaining("misspelled");
  }

  @Test
  void shouldThrowIfAProducerThatWasNeverClosedHasLostARecord() throws InterruptedException {
    RaftLogClient client = client(SOON);
    Producer fenced = get(client.log(LOG).producer("p"));
    get(client.log(LOG).producer("p"));
    var unused = fenced.send(RECORD);

    assertThatThrownBy(client::close).hasCauseInstanceOf(ProducerFencedException.class);
    assertThat(client.isAlive()).isFalse();
    client.close();
  }

  @Test
  void shouldNotThrowForRecordsWhoseFuturesAreChecked() {
    RaftLogClient client = client(Duration.ZERO);
    Producer producer = get(client.log(LOG).producer("p"));
    cluster.stopServing("n1");
    var produced = producer.append(RECORD).handle((result, thrown) -> thrown);
    var plain = client.log(LOG).append("plain", 0, RECORD).handle((result, thrown) -> thrown);

    client.close();

    assertThat(get(produced)).isInstanceOf(RaftLogException.class);
    assertThat(get(plain)).isInstanceOf(RaftLogException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldWaitForSentRecordsWhenAProducerCloses(boolean isClient) throws InterruptedException {
    RaftLogClient client = client(SOON);
    RaftLog log = isClient ? client.log(LOG) : cluster.node("n1").log(LOG);
    Producer producer = get(log.producer("p"));
    cluster.network.isolate(new NodeId("n1"));
    for (int i = 0; i < 100; i++) {
      var unused = producer.send(RECORD);
    }

    CompletableFuture<Void> closed = beginClose(producer::close);
    cluster.network.heal();
    get(closed);

    assertThat(cluster.payloads("n1")).hasSize(100);
    client.close();
  }

  @Test
  void shouldWaitForSentRecordsWhenANodeCloses() throws InterruptedException {
    RaftLogNode node = cluster.node("n1");
    Producer producer = get(node.log(LOG).producer("p"));
    cluster.network.isolate(node.id());
    var sent = producer.send(RECORD);

    CompletableFuture<Void> closed = beginClose(node::close);
    await().atMost(SOON).until(() -> producer.append(RECORD).isCompletedExceptionally());
    cluster.network.heal();
    get(closed);

    assertThat(get(sent).offset()).isZero();
  }

  @Test
  @Tag("slow")
  void shouldThrowIfANodeClosesWithASentRecordThatIsUnconfirmed() throws InterruptedException {
    RaftLogNode node = cluster.node("n1");
    Producer producer = get(node.log(LOG).producer("p"));
    cluster.network.isolate(node.id());
    var unused = producer.send(RECORD);

    assertThatThrownBy(node::close)
        .isInstanceOf(AppendOutcomeUnknownException.class)
        .hasMessageContaining("node n1 was closed with 1 appends");

    assertThat(node.isAlive()).isFalse();
    node.close();
  }

  @Test
  void shouldCloseAProducerOnTheOnlyThreadOfItsCallbackExecutor() {
    ExecutorService loop = Executors.newSingleThreadExecutor();
    try (RaftLogClient client = builder(SOON).callbackExecutor(loop).start()) {
      Producer producer = get(client.log(LOG).producer("p"));

      get(
          CompletableFuture.runAsync(
              () -> {
                var unused = producer.append(RECORD);
                producer.close();
              },
              loop));

      assertThat(cluster.payloads("n1")).hasSize(1);
    } finally {
      loop.shutdown();
    }
  }

  @Test
  void shouldLogWhatAPartitionedMemberAbandons() {
    RaftLogNode node = cluster.node("n1");
    var sum = node.replicatedTyped(LOG, TypedMachineTest.Sum::new);
    get(sum.submit(1L));
    get(sum.submit(1L));
    Subscription subscription = get(node.log(LOG).subscription("s"));
    cluster.network.isolate(node.id());
    List<CompletableFuture<?>> calls =
        List.of(
            sum.submit(1L),
            node.log(LOG).appendMessages("p", 0, List.of(Message.of(RECORD), Message.of(RECORD))),
            subscription.commit(1),
            subscription.commit(2));

    subscription.close();
    sum.close();
    ServedCluster.closeNow(node);

    calls.forEach(call -> failure(call, RaftLogException.class));
    assertThat(output.text())
        .contains(
            "closed with 1 unanswered commands",
            "node=n1 log=orders closed with 3 records",
            "subscription \"s\" was closed and abandoned 2 commits");
  }

  @Test
  void shouldFlushAMembersAppendThatWaitsForANewConsumerGroup() {
    RaftLog log = cluster.node("n1").log(LOG);
    log.consume("new-group", record -> {});
    var appended = log.append("p", 0, RECORD);

    cluster.node("n1").close();

    get(appended);
  }

  private RaftLogClient client(Duration closeTimeout) {
    return builder(closeTimeout).start();
  }

  private RaftLogClient.Builder builder(Duration closeTimeout) {
    return RaftLogClient.builder()
        .id("job")
        .cluster("test")
        .token(ServedCluster.TOKEN)
        .transport(cluster.network.dial("n1"))
        .closeTimeout(closeTimeout);
  }

  private static CompletableFuture<Void> beginClose(Runnable close) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    Thread closer =
        new Thread(
            () -> {
              try {
                close.run();
                closed.complete(null);
              } catch (RuntimeException e) {
                closed.completeExceptionally(e);
              }
            });
    closer.start();
    await().atMost(SOON).until(() -> closer.getState() == Thread.State.TIMED_WAITING);
    return closed;
  }
}
