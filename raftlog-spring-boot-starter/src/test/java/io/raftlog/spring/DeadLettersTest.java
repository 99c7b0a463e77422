package io.raftlog.spring;

import static io.raftlog.spring.Application.texts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.DeadLetter;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Retention;
import io.raftlog.StartAt;
import io.raftlog.SubscribeOptions;
import io.raftlog.Subscription;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RaftLogCluster(
    nodes = 1,
    logs = {"orders", "dead"})
class DeadLettersTest {
  static final class Billing {
    final List<Integer> calls = new CopyOnWriteArrayList<>();

    @RaftLogListener(
        log = "${source:orders}",
        subscription = "billing",
        deadLetterLog = "dead",
        attempts = 2)
    void bill(int amount) {
      calls.add(amount);
      if (amount < 0) {
        throw new IllegalStateException("negative");
      }
    }
  }

  private final Billing billing = new Billing();

  @Test
  void shouldDeadLetterRecordsThatFailOrCannotBeConverted(TestCluster cluster) {
    Message keyed =
        Message.of("-2".getBytes(UTF_8))
            .withKey(new byte[] {7})
            .withHeader("trace", "t".getBytes(UTF_8));

    consume(cluster, 1, keyed, "x", 4);

    List<LogRecord> letters = cluster.records("dead");
    assertThat(billing.calls).containsExactly(1, -2, -2, 4);
    assertThat(texts(letters)).containsExactly("-2", "x");
    assertThat(letters.get(0).key()).isEqualTo(keyed.key());
    assertThat(letters.get(0).headers())
        .extracting(
            header -> UTF_8.decode(header.value()).toString().replaceAll("java:\\d+", "java:LINE"))
        .containsExactly(
            "t",
            "orders",
            "billing",
            "1",
            "java.lang.IllegalStateException: negative",
            "java.lang.IllegalStateException: negative",
            "n1",
            "io.raftlog.spring.DeadLettersTest$Billing.bill(DeadLettersTest.java:LINE)");
    assertThat(DeadLetter.header(letters.get(1), DeadLetter.EXCEPTION))
        .hasValue("java.lang.NumberFormatException: For input string: \"x\"");
  }

  @Test
  void shouldQuoteAnUnconvertiblePayloadOnlyInItsDeadLetter(TestCluster cluster) {
    try (var lines = new LogLines("io.raftlog")) {
      consume(cluster, "card-4111", 4);

      cluster.await(() -> !lines.stackTraces().isEmpty());
      assertThat(lines.stackTraces())
          .asString()
          .contains("NumberFormatException")
          .doesNotContain("card-4111");
    }
    LogRecord letter = cluster.records("dead").get(0);
    assertThat(DeadLetter.header(letter, DeadLetter.EXCEPTION).orElseThrow()).contains("card-4111");
    assertThat(DeadLetter.header(letter, DeadLetter.ROOT_CAUSE).orElseThrow())
        .contains("card-4111");
  }

  @Test
  void shouldKeepARecordThatIsTooLargeForAdditionalHeaders(TestCluster cluster) {
    Message full = Message.of("-1".getBytes(UTF_8));
    for (int i = 0; i < Message.MAX_HEADERS; i++) {
      full = full.withHeader("h", new byte[0]);
    }
    String longest = "0".repeat(LogOptions.DEFAULT_MAX_PAYLOAD_BYTES - 2);
    cluster.await(cluster.log().append("shop", 0, ("-" + longest + "1").getBytes(UTF_8)));

    consume(cluster, full);

    assertThat(cluster.records("dead"))
        .extracting(letter -> letter.payload().remaining())
        .containsExactly(LogOptions.DEFAULT_MAX_PAYLOAD_BYTES, 2, 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void shouldWriteOneDeadLetterAfterACrashBetweenTwoSteps(int steps, TestCluster cluster) {
    crashInSecondRecord(cluster, steps);

    consume(cluster, -3);

    assertThat(texts(cluster.records("dead"))).containsExactly("-2", "-3");
  }

  @Test
  @Tag("long")
  void shouldRetainADeadLetterUntilItsSourceOffsetIsCommitted(TestCluster cluster) {
    cluster.await(cluster.log("dead").append("other", 0, new byte[100_000]));
    crashInSecondRecord(cluster, 3);
    // Under an age, only the retention hold protects a dead letter that a group has consumed.
    cluster.await(
        cluster.log("dead").subscription("retries").thenCompose(group -> group.commit(2)));
    cluster.await(cluster.log("dead").changeRetention(Retention.ofAge(Duration.ofMillis(1))));
    cluster.await(() -> cluster.log("dead").status().startOffset() > 0);

    consume(cluster, 3);

    assertThat(cluster.log("dead").status().endOffset()).isEqualTo(2);
  }

  @Test
  void shouldRedeliverADeadLetteredRecordToANewSubscription(TestCluster cluster) {
    consume(cluster, -1);
    cluster.await(cluster.log().subscription("billing").thenCompose(Subscription::remove));

    consume(cluster, 2);

    assertThat(billing.calls).containsExactly(-1, -1, -1, -1, 2);
  }

  @Test
  @Tag("long")
  @RaftLogCluster(logs = {"orders", "dead"})
  void shouldWriteEachDeadLetterOnceWhileLeadersFail(TestCluster cluster) {
    List<Application> applications = new ArrayList<>();
    List<String> sent = new ArrayList<>();
    try {
      cluster.onStart(node -> applications.add(new Application(node, billing)));
      for (int round = 0; round < 4; round++) {
        int first = sent.size();
        List<String> more = IntStream.range(first, first + 30).mapToObj(i -> "-1" + i).toList();
        sent.addAll(more);
        RaftLogNode leader = cluster.leader();
        cluster.await(
            leader
                .log("orders")
                .appendMessages(
                    "shop",
                    first,
                    more.stream().map(text -> text.getBytes(UTF_8)).map(Message::of).toList()));
        cluster.await(() -> leader.log("dead").status().endOffset() > first);
        if (round % 2 == 0) {
          cluster.restart(leader);
        } else {
          cluster.partition(leader);
          cluster.leader();
          cluster.heal();
        }
      }
      cluster.await(() -> isConsumed(cluster));
    } finally {
      applications.forEach(Application::close);
    }

    assertThat(texts(cluster.records("dead"))).isEqualTo(sent);
  }

  private void consume(TestCluster cluster, Object... values) {
    try (Application application = new Application(cluster.leader(), billing)) {
      cluster.await(application.template.appendAll("orders", List.of(values)));
      cluster.await(() -> isConsumed(cluster) && !hasRetentionHold(cluster));
    }
  }

  private static boolean hasRetentionHold(TestCluster cluster) {
    return cluster.log("dead").subscriptions().stream()
        .anyMatch(status -> status.name().startsWith("dead-letters"));
  }

  private static boolean isConsumed(TestCluster cluster) {
    return cluster.log().subscriptions().stream().anyMatch(status -> status.lag() == 0);
  }

  /**
   * Simulates a crash while the second record is being moved to the dead-letter log: performs the
   * first {@code steps} steps of the move, and restarts the node. The producer and subscription
   * names are hard-coded, because they are stored and must not change between releases.
   */
  private static void crashInSecondRecord(TestCluster cluster, int steps) {
    byte[] bad = "-2".getBytes(UTF_8);
    cluster.await(
        cluster.log().appendMessages("shop", 0, List.of(Message.ofText("1"), Message.of(bad))));
    String writer = "dead-letters/orders/billing";
    RaftLog dead = cluster.log("dead");
    Producer producer = cluster.await(dead.producer(writer));
    Subscription source = cluster.await(cluster.log().subscription("billing"));
    Message letter = Message.of(bad).withHeader(DeadLetter.OFFSET, "1".getBytes(UTF_8));
    Stream.<Supplier<CompletableFuture<?>>>of(
            () -> source.commit(1),
            () -> dead.subscription(writer, StartAt.latest(), SubscribeOptions.DEFAULT),
            () -> producer.append(letter),
            () -> source.commit(2))
        .limit(steps)
        .forEach(step -> cluster.await(step.get()));
    cluster.restart(cluster.leader());
  }
}
