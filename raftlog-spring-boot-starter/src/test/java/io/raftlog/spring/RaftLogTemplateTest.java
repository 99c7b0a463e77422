package io.raftlog.spring;

import static io.raftlog.spring.Application.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.AppendResult;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.NoLeaderException;
import io.raftlog.NodeClosedException;
import io.raftlog.Producer;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogNode;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.spring.internal.observation.Observations;
import io.raftlog.spring.internal.payloads.JsonConverters;
import io.raftlog.spring.internal.payloads.TypeCollisions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

@Tag("long")
class RaftLogTemplateTest {
  /** The documented limit for each log. */
  static final int MAX_PENDING_APPENDS = 16_384;

  private static RaftLogTemplate template(RaftLogNode node) {
    return new RaftLogTemplate(node, "shop", new JsonConverters.Missing(), Duration.ofMillis(10));
  }

  private record Order(int number) {}

  @Test
  void shouldAddTheTypeHeaderOnlyToTypedMessages() {
    try (TestCluster cluster = TestCluster.builder().nodes(1).start();
        RaftLogTemplate template =
            new RaftLogTemplate(
                cluster.node("n1"),
                "shop",
                JsonConverters.find(new DefaultListableBeanFactory()),
                Duration.ofMillis(10))) {
      assertThat(template.message(new Order(1)).headers()).isEmpty();
      assertThat(template.typedMessage(new Order(1)).headers()).hasSize(1);
    }
  }

  @Test
  void shouldKeepWaitingForALeaderBeyondTheAppendTimeout() {
    LogOptions options = TestCluster.quickOptions().appendTimeout(Duration.ofMillis(200)).build();
    try (TestCluster cluster = TestCluster.builder().nodes(2).log("test", options).start();
        RaftLogTemplate template = template(cluster.node("n1"))) {
      cluster.kill(cluster.node("n2"));
      var first = template.append("test", "a");
      assertThatThrownBy(() -> cluster.await(cluster.node("n1").log("test").producer("other")))
          .isInstanceOf(RaftLogException.class);
      var second = template.append("test", "b");

      cluster.restart(cluster.node("n2"));

      cluster.await(CompletableFuture.allOf(first, second));
      assertThat(texts(cluster.records())).containsExactly("a", "b");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @RaftLogCluster(nodes = 2)
  void shouldNeverAppendAMessageThatTimedOutWaitingForALeader(
      boolean registered, TestCluster cluster) {
    RaftLogNode node = cluster.node("n1");
    try (RaftLogTemplate template = template(node)) {
      cluster.await(
          registered
              ? template.append("test", "a")
              : node.log("test").append("p", 0, new byte[] {'a'}));
      cluster.kill(cluster.node("n2"));
      cluster.await(() -> node.log("test").status().leader().isEmpty());

      var late = template.append("test", "late", Duration.ofMillis(50));
      var patient = template.append("test", "b", Duration.ofMinutes(1));
      var unlimited = template.append("test", "c");

      assertThatThrownBy(() -> cluster.await(late)).isInstanceOf(NoLeaderException.class);
      cluster.restart(cluster.node("n2"));
      cluster.await(CompletableFuture.allOf(patient, unlimited));
      assertThat(texts(cluster.records())).containsExactly("a", "b", "c");
    }
  }

  @Test
  void shouldReportAnUnknownOutcomeForASentAppend() {
    // A leader that loses its majority steps down after an election timeout. Use a long timeout, so
    // that the append is still sent.
    LogOptions options = TestCluster.quickOptions().electionTimeout(Duration.ofSeconds(1)).build();
    try (TestCluster cluster = TestCluster.builder().nodes(2).log("test", options).start();
        RaftLogTemplate template = template(cluster.leader())) {
      cluster.await(template.append("test", "a"));
      cluster.cut(cluster.followers().get(0), cluster.leader());

      var sent = template.append("test", "b", Duration.ofMillis(50));

      assertThatThrownBy(() -> cluster.await(sent))
          .isInstanceOf(AppendOutcomeUnknownException.class);
      cluster.heal();
      cluster.await(template.append("test", "c"));
      assertThat(texts(cluster.records())).containsExactly("a", "b", "c");
    }
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldSwitchProducerIdEvenIfFencedDuringAPartition(TestCluster cluster) {
    RaftLogClient client = cluster.addClient();
    try (RaftLogTemplate template =
        new RaftLogTemplate(
            client,
            "shop",
            true,
            new JsonConverters.Missing(),
            Duration.ofMillis(10),
            Observations.NONE,
            new TypeCollisions())) {
      cluster.await(template.append("test", "a"));
      cluster.isolate(client);
      var doubtful = template.append("test", "lost");
      Producer other = cluster.await(cluster.log().producer("shop"));
      cluster.heal();
      assertThatThrownBy(() -> cluster.await(doubtful))
          .isInstanceOf(AppendOutcomeUnknownException.class);

      cluster.await(template.append("test", "b"));

      cluster.await(other.append(new byte[] {'c'}));
      assertThat(texts(cluster.records())).containsExactly("a", "b", "c");
      assertThat(cluster.records())
          .extracting(LogRecord::producerId)
          .containsExactly("shop", "shop/2", "shop");
    }
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldNotWaitOnCloseForAnAppendThatTimedOutUnsent(TestCluster cluster) {
    RaftLogClient client = cluster.addClient();
    cluster.kill(cluster.node("n1"));
    RaftLogTemplate template =
        new RaftLogTemplate(client, "shop", new JsonConverters.Missing(), Duration.ofHours(1));
    var late = template.append("test", "late", Duration.ofMillis(20));
    assertThatThrownBy(() -> cluster.await(late)).isInstanceOf(NoLeaderException.class);

    cluster.await(CompletableFuture.runAsync(template::close));
  }

  @Test
  void shouldKeepTheOrderWhenTheProducerIdWasEvicted() {
    LogOptions options = TestCluster.quickOptions().maxProducers(1).build();
    List<String> sent = IntStream.range(0, 200).mapToObj(Integer::toString).toList();
    try (TestCluster cluster = TestCluster.builder().nodes(1).log("test", options).start();
        RaftLogTemplate template = template(cluster.leader())) {
      cluster.await(template.append("test", sent.get(0)));
      cluster.await(cluster.log().producer("other"));

      sent.stream()
          .skip(1)
          .map(text -> template.append("test", text))
          .toList()
          .forEach(cluster::await);

      assertThat(texts(cluster.records())).isEqualTo(sent);
    }
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldContinueAfterARejectionAndInARecreatedLog(TestCluster cluster) {
    RaftLogNode node = cluster.leader();
    try (RaftLogTemplate template = template(node)) {
      for (int round = 0; round < 2; round++) {
        cluster.await(
            node.createLog("new", TestCluster.quickOptions().maxPayloadBytes(10).build()));
        assertThatThrownBy(() -> cluster.await(template.append("new", new byte[11])))
            .isInstanceOf(IllegalArgumentException.class);
        assertThat(cluster.await(template.append("new", "a")).offset()).isZero();
        cluster.await(node.deleteLog("new"));
      }
    }
  }

  @Test
  @RaftLogCluster(nodes = 2)
  void shouldBoundTheQueueAndFailQueuedAppendsOnClose(TestCluster cluster) {
    cluster.kill(cluster.node("n2"));
    RaftLogTemplate template = template(cluster.node("n1"));
    var first = template.append("test", "a");

    long refused =
        IntStream.range(0, MAX_PENDING_APPENDS)
            .filter(i -> template.append("test", "").isDone())
            .count();
    assertThatThrownBy(template::close).isInstanceOf(AppendOutcomeUnknownException.class);

    assertThat(refused).isEqualTo(1);
    assertThatThrownBy(() -> cluster.await(first)).isInstanceOf(NodeClosedException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @RaftLogCluster(nodes = 2)
  void shouldStoreEverySendOfALoopThatOutlastsAnOutage(boolean isRegistered, TestCluster cluster)
      throws Exception {
    List<String> rows = IntStream.range(0, 40_000).mapToObj(Integer::toString).toList();
    try (RaftLogTemplate template = template(cluster.node("n1"))) {
      int first = isRegistered ? 1 : 0;
      if (isRegistered) {
        cluster.await(template.send("test", rows.get(0)));
      }
      cluster.kill(cluster.node("n2"));
      FutureTask<AppendResult> export =
          sendAll(cluster, template, rows.subList(first, rows.size()));

      cluster.restart(cluster.node("n2"));

      assertThat(export.get(1, TimeUnit.MINUTES).offset()).isEqualTo(rows.size() - 1);
      assertThat(texts(cluster.records())).isEqualTo(rows);
    }
  }

  @Test
  @RaftLogCluster(nodes = 2)
  void shouldEndAWaitingSendOnClose(TestCluster cluster) throws Exception {
    cluster.kill(cluster.node("n2"));
    RaftLogTemplate template = template(cluster.node("n1"));
    FutureTask<AppendResult> export =
        sendAll(cluster, template, Collections.nCopies(MAX_PENDING_APPENDS + 1, "row"));

    assertThatThrownBy(template::close).isInstanceOf(AppendOutcomeUnknownException.class);

    assertThatThrownBy(() -> export.get(1, TimeUnit.MINUTES))
        .hasRootCauseInstanceOf(NodeClosedException.class);
  }

  /**
   * Sends rows on a new thread, and returns when that thread waits for capacity. The task's result
   * is the outcome of the last row.
   */
  private static FutureTask<AppendResult> sendAll(
      TestCluster cluster, RaftLogTemplate template, List<String> rows) {
    FutureTask<AppendResult> export =
        new FutureTask<>(
            () -> {
              CompletableFuture<AppendResult> last = null;
              for (String row : rows) {
                last = template.sendWithKey("test", "key", row);
              }
              return last.get();
            });
    Thread thread = new Thread(export, "test-export");
    thread.start();
    cluster.await(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return export;
  }
}
