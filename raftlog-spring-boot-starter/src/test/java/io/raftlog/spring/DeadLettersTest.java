package io.raftlog.spring;

import static io.raftlog.spring.Application.texts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLogNode;
import io.raftlog.Retention;
import io.raftlog.Subscription;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.StandardEnvironment;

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
  void shouldMoveRecordsThatFailOrCannotBeConverted(TestCluster cluster) {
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
        .extracting(header -> UTF_8.decode(header.value()).toString())
        .containsExactly(
            "t", "orders", "billing", "1", "java.lang.IllegalStateException: negative");
  }

  @Test
  void shouldKeepARecordThatHasNoRoomForHeaders(TestCluster cluster) {
    Message full = Message.of("-1".getBytes(UTF_8));
    for (int i = 0; i < Message.MAX_HEADERS; i++) {
      full = full.withHeader("h", new byte[0]);
    }
    String longest = "0".repeat(LogOptions.DEFAULT_MAX_PAYLOAD_BYTES - 2);
    cluster.await(cluster.log().append("shop", 0, ("-" + longest + "1").getBytes(UTF_8)));

    consume(cluster, full);

    assertThat(cluster.records("dead"))
        .extracting(letter -> letter.payload().remaining())
        .containsExactly(LogOptions.DEFAULT_MAX_PAYLOAD_BYTES, 0, 2, 0);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "2, false", "2, true"})
  void shouldHaveOneLetterAfterACrashAtACommit(
      long position, boolean committed, TestCluster cluster) throws Exception {
    crashInSecondRecord(cluster, position, committed);

    consume(cluster, -3);

    assertThat(texts(cluster.records("dead"))).containsExactly("-2", "-3");
  }

  @Test
  @Tag("long")
  void shouldHoldAnUnsettledLetterAgainstTheRetention(TestCluster cluster) throws Exception {
    cluster.await(cluster.log("dead").append("other", 0, new byte[100_000]));
    crashInSecondRecord(cluster, 2, false);
    cluster.await(cluster.log("dead").changeRetention(Retention.NEEDED));
    cluster.await(() -> cluster.log("dead").status().startOffset() > 0);

    consume(cluster, 3);

    assertThat(cluster.log("dead").status().endOffset()).isEqualTo(2);
  }

  @Test
  void shouldDeliverADeadRecordAgainToANewSubscription(TestCluster cluster) {
    consume(cluster, -1);
    cluster.await(cluster.log().subscription("billing").thenCompose(Subscription::remove));

    consume(cluster, 2);

    assertThat(billing.calls).containsExactly(-1, -1, -1, -1, 2);
  }

  @Test
  @Tag("long")
  @RaftLogCluster(logs = {"orders", "dead"})
  void shouldHaveEachLetterOnceWhileLeadersFail(TestCluster cluster) {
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
                .append("shop", first, more.stream().map(text -> text.getBytes(UTF_8)).toList()));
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
      cluster.await(() -> isConsumed(cluster) && cluster.log("dead").subscriptions().isEmpty());
    }
  }

  private static boolean isConsumed(TestCluster cluster) {
    return cluster.log().subscriptions().stream().anyMatch(status -> status.lag() == 0);
  }

  /**
   * Moves the second of two records, and restarts the node just before or after the commit of a
   * position.
   */
  private void crashInSecondRecord(TestCluster cluster, long position, boolean committed)
      throws Exception {
    cluster.await(
        cluster.log().append("shop", 0, List.of("1".getBytes(UTF_8), "-2".getBytes(UTF_8))));
    Method method = Billing.class.getDeclaredMethod("bill", int.class);
    ListenerMethod listener =
        ListenerMethod.of(
            "bean",
            billing,
            method,
            method.getAnnotation(RaftLogListener.class),
            new StandardEnvironment()::resolvePlaceholders);
    DeadLetters letters = new DeadLetters(cluster.log("dead"), listener, new Tenure());
    Subscription source = cluster.await(cluster.log().subscription("billing"));
    Subscription crashing =
        (Subscription)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Subscription.class},
                (proxy, commit, arguments) -> {
                  long next = (long) arguments[0];
                  if (next != position) {
                    return source.commit(next);
                  }
                  if (committed) {
                    cluster.await(source.commit(next));
                  }
                  throw new NodeClosedException("crash");
                });
    assertThatThrownBy(() -> letters.move(crashing, cluster.records().get(1), new IOException()))
        .hasMessage("crash");
    cluster.restart(cluster.leader());
  }
}
