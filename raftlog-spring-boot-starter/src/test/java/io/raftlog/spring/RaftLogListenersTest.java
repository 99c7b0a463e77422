package io.raftlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.SubscriptionStatus;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.spring.ListenerStatus.State;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Async;

@Tag("long")
@RaftLogCluster(nodes = 1)
class RaftLogListenersTest {
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private volatile CompletableFuture<Void> outcome = CompletableFuture.completedFuture(null);

  final class Durable {
    @RaftLogListener(log = "test", subscription = "s")
    CompletableFuture<Void> take(String text) {
      CompletableFuture<Void> result = outcome;
      calls.add(text);
      return result;
    }
  }

  final class Everywhere {
    @RaftLogListener(log = "test", subscription = "")
    void take(LogRecord record, byte[] payload) {
      calls.add(record.offset() + new String(payload, UTF_8));
    }
  }

  final class OnCreated {
    @RaftLogListener(log = "created", subscription = "s", deadLetterLog = "dead")
    void take(String text) {
      calls.add(text);
    }
  }

  static final class MeantAsBatch {
    @RaftLogListener(log = "test", subscription = "")
    void take(List<Integer> numbers) {}
  }

  static final class Mistyped {
    @RaftLogListener(log = "a, b", subscription = "")
    void take(String text) {}
  }

  static final class Detached {
    @Async
    @RaftLogListener(log = "test", subscription = "")
    void take(String text) {}
  }

  static final class Twice {
    @RaftLogListener(log = "test", subscription = "s")
    void take(String text) {}

    @RaftLogListener(log = "test", subscription = "s")
    void take(byte[] bytes) {}
  }

  @Test
  void shouldSkipNothingWithoutADeadLetterLog(TestCluster cluster) {
    outcome = CompletableFuture.failedFuture(new IOException("secret"));
    try (Application application = new Application(cluster.leader(), new Durable())) {
      cluster.await(application.template.appendAll("test", List.of("a", "b")));
      cluster.await(() -> calls.size() > 6);
      assertThat(calls).containsOnly("a");
      assertThat(application.status().problem())
          .matches(
              "java\\.io\\.IOException at \\S+\\(RaftLogListenersTest\\.java:\\d+\\) at offset 0");

      outcome = CompletableFuture.completedFuture(null);

      cluster.await(() -> application.status().handled() == 2);
    }
    assertThat(cluster.log().subscriptions()).containsExactly(new SubscriptionStatus("s", 2, 0));
  }

  @Test
  void shouldRedeliverARecordInterruptedByAStop(TestCluster cluster) {
    outcome = new CompletableFuture<>();
    try (Application application =
        new Application(cluster.leader(), new Durable(), "shutdown-timeout=10ms")) {
      cluster.await(application.template.append("test", "a"));
      cluster.await(() -> calls.size() == 1);

      application.listeners.stop();
      outcome.complete(null);
      application.listeners.start();

      cluster.await(() -> calls.equals(List.of("a", "a")));
    }
  }

  @Test
  @RaftLogCluster(nodes = 2)
  void shouldRunOnAFollowerFromTheEarliestRecordWithoutASubscription(TestCluster cluster) {
    cluster.await(cluster.log().append("p", 0, new byte[1]));
    cluster.await(cluster.node("n1").log("test").trimBefore(1));
    cluster.await(cluster.node("n2").log("test").trimBefore(1));
    try (Application application = new Application(cluster.followers().get(0), new Everywhere())) {
      cluster.await(application.template.append("test", "b"));

      cluster.await(() -> calls.equals(List.of("1b")));
    }
  }

  @Test
  @RaftLogCluster(nodes = 2)
  void shouldRunOnExactlyOneInstanceAndHandOverAtAStop(TestCluster cluster) {
    try (Application follower = new Application(cluster.followers().get(0), new Durable())) {
      cluster.await(() -> follower.status().state() == State.ACTIVE);
      try (Application leader = new Application(cluster.leader(), new Durable())) {
        cluster.await(leader.template.append("test", "a"));
        cluster.await(
            () -> follower.status().handled() == 1 && leader.status().state() == State.STANDBY);

        follower.listeners.stop();
        cluster.await(leader.template.append("test", "b"));

        cluster.await(() -> leader.status().handled() == 1);
        assertThat(follower.status().state()).isEqualTo(State.STOPPED);
      }
    }
    assertThat(calls).containsExactly("a", "b");
  }

  @Test
  void shouldFinishAndCommitTheCurrentRecordWhenStopped(TestCluster cluster) {
    outcome = new CompletableFuture<>();
    try (Application application = new Application(cluster.leader(), new Durable())) {
      cluster.await(application.template.appendAll("test", List.of("a", "b")));
      cluster.await(() -> calls.size() == 1);
      CompletableFuture<Void> stop = CompletableFuture.runAsync(application.listeners::stop);
      cluster.await(() -> !application.listeners.isRunning());

      outcome.complete(null);
      cluster.await(stop);

      assertThat(cluster.log().subscriptions().get(0).position()).isEqualTo(calls.size());
    }
  }

  @Test
  void shouldContinueWhenAnOperatorSkipsItsRecord(TestCluster cluster) {
    outcome = CompletableFuture.failedFuture(new IOException());
    try (Application application = new Application(cluster.leader(), new Durable())) {
      cluster.await(application.template.appendAll("test", List.of("a", "b")));
      cluster.await(() -> application.status().problem().endsWith("at offset 0"));

      cluster.await(cluster.log().skip("s", 0));

      cluster.await(() -> calls.contains("b"));
    }
  }

  @Test
  void shouldNotSkipTrimmedRecordsUnlessRequested(TestCluster cluster) {
    cluster.await(cluster.log().subscription("s"));
    cluster.await(
        cluster
            .log()
            .appendMessages("p", 0, List.of(Message.of(new byte[1]), Message.of(new byte[1]))));
    cluster.await(cluster.log().trimBefore(1));

    try (Application application = new Application(cluster.leader(), new Durable())) {
      cluster.await(() -> application.status().problem().contains("OffsetTrimmedException"));
    }

    assertThat(calls).isEmpty();
  }

  @Test
  void shouldWaitForALogToBeCreatedOrRecreated(TestCluster cluster) {
    try (Application application = new Application(cluster.leader(), new OnCreated())) {
      for (String log : List.of("dead", "created")) {
        cluster.await(() -> application.status().problem().startsWith("waits for log \"" + log));
        cluster.await(cluster.leader().createLog(log, TestCluster.quickOptions().build()));
      }

      cluster.await(application.template.append("created", "a"));

      cluster.await(() -> calls.equals(List.of("a")));

      cluster.await(cluster.leader().deleteLog("created"));
      cluster.await(cluster.leader().createLog("created", TestCluster.quickOptions().build()));
      cluster.await(application.template.append("created", "b"));

      cluster.await(() -> calls.equals(List.of("a", "b")));
    }
  }

  @Test
  void shouldExplainThatAListParameterIsNotABatch(TestCluster cluster) {
    cluster.await(cluster.log().append("p", 0, "1".getBytes(UTF_8)));

    try (var context =
        Contexts.start(
            beans -> {
              beans.getBeanFactory().registerSingleton("node", cluster.leader());
              beans.registerBean(MeantAsBatch.class);
            })) {
      RaftLogListeners listeners = context.getBean(RaftLogListeners.class);
      cluster.await(() -> listeners.statuses().get(0).problem().contains("not a batch of records"));
    }
  }

  @Test
  void shouldRejectInvalidListenerMethods(TestCluster cluster) {
    Map.of(
            new Mistyped(),
            "must be one id",
            new Detached(),
            "not @Async",
            new Twice(),
            "same subscription")
        .forEach(
            (bean, reason) ->
                assertThatThrownBy(() -> new Application(cluster.leader(), bean))
                    .hasMessageContainingAll("bean.take", reason));
  }
}
