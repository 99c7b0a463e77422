package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Batch;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLogs;
import io.raftlog.RetryLaterException;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.spring.ListenerStatus.State;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;

@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead"})
@Tag("slow")
class ListenerOutageTest {
  private final List<Object> calls = new CopyOnWriteArrayList<>();
  private volatile boolean isDown = true;
  private TestCluster cluster;

  @BeforeEach
  void useCluster(TestCluster started) {
    cluster = started;
  }

  private void store(List<String> texts) {
    calls.add(texts);
    if (isDown) {
      throw new IllegalStateException(new RetryLaterException("no database", Duration.ZERO));
    }
  }

  final class NoRetries {
    @RaftLogListener(
        log = "test",
        subscription = "s",
        batch = true,
        deadLetterLog = "dead",
        attempts = 1,
        noRetryOn = RuntimeException.class)
    void take(List<String> texts) {
      store(texts);
    }
  }

  final class Staged {
    @RaftLogListener(
        log = "test",
        subscription = "s",
        batch = true,
        deadLetterLog = "dead",
        retryOn = IOException.class)
    CompletionStage<Void> take(List<String> texts) {
      return CompletableFuture.runAsync(() -> store(texts));
    }
  }

  final class Unsubscribed {
    @RaftLogListener(
        log = "test",
        subscription = "",
        batch = true,
        delay = "${DELAY:}",
        commitInterval = "${COMMIT:}",
        handlerTimeout = "${TIMEOUT:}")
    void take(List<String> texts) {
      store(texts);
    }
  }

  final class Ages {
    @RaftLogListener(log = "${LOG:test}", subscription = "s", delay = "${DELAY:}")
    void take(LogRecord record) {
      calls.add(System.currentTimeMillis() - record.timestamp());
    }
  }

  static final class Hanging {
    @RaftLogListener(
        log = "test",
        subscription = "s",
        deadLetterLog = "dead",
        attempts = 1,
        handlerTimeout = "200ms")
    CompletionStage<Void> take(String text) {
      return new CompletableFuture<>();
    }
  }

  final class Sliced {
    @RaftLogListener(log = "test", subscription = "s", batch = true, concurrency = "2")
    void take(List<String> texts, Batch batch) {
      assertThat(Application.texts(batch)).isEqualTo(texts);
      batch.forEach(record -> calls.add(Batch.sliceOf(record, 2) == batch.slice()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"thrown", "staged", "unsubscribed"})
  void shouldRetryTheWholeBatchLaterWithoutUsingAnAttempt(String kind) {
    Object bean =
        Map.of(
                "thrown",
                new NoRetries(),
                "staged",
                new Staged(),
                "unsubscribed",
                new Unsubscribed())
            .get(kind);
    try (var context = Contexts.on(instance(false), bean)) {
      append(context, "a", "b");
      cluster.await(() -> calls.size() >= 3 && status(context).problem().contains("no database"));
      assertThat(status(context).state()).isEqualTo(State.RETRYING);
      isDown = false;
      cluster.await(
          () -> status(context).handled() == 2 && status(context).state() == State.ACTIVE);
      assertThat(status(context).failures()).isZero();
    }
    assertThat(calls).containsOnly(List.of("a", "b"));
    assertThat(cluster.records("dead")).isEmpty();
  }

  @Test
  void shouldDelayDelivery() {
    try (var context = Contexts.on(instance(true), new Ages(), "DELAY=500ms")) {
      append(context, "a");
      cluster.await(() -> !calls.isEmpty());
    }
    assertThat((Long) calls.get(0)).isGreaterThanOrEqualTo(500);
  }

  @Test
  void shouldTimeOutACompletionStageThatNeverCompletes() {
    try (var context = Contexts.on(instance(false), new Hanging())) {
      append(context, "a");
      cluster.await(() -> status(context).deadLetters() == 1);
    }
  }

  @Test
  void shouldPassTheBatchWithItsSlice() {
    try (var context = Contexts.on(instance(false), new Sliced())) {
      append(context, "a", "b", "c", "d");
      cluster.await(() -> calls.size() >= 4);
    }
    assertThat(calls).containsOnly(true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldPauseAndResumeRightAfterStartup(boolean isClient) {
    try (var context = Contexts.on(instance(isClient), new Ages())) {
      RaftLogListeners listeners = context.getBean(RaftLogListeners.class);
      cluster.await(listeners.pause("s"));
      append(context, "a");
      cluster.await(() -> status(context).problem().equals("the consumer group is paused"));
      assertThat(context.getBean(HealthIndicator.class).health().getDetails())
          .containsEntry("pausedListeners", List.of("bean.take"));
      assertThat(calls).isEmpty();

      cluster.await(listeners.resume("bean.take"));
      cluster.await(() -> !calls.isEmpty() && listeners.paused().isEmpty());
      assertThatThrownBy(() -> listeners.pause("typo")).hasMessageContaining("[bean.take]");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReportAMissingOrDeletedLogAndRecover(boolean isClient) {
    RaftLogs instance = instance(isClient);
    try (var context = Contexts.on(instance, new Ages(), "LOG=late")) {
      for (int round = 0; round < 2; round++) {
        cluster.await(() -> status(context).problem().contains("waits for log \"late\""));
        assertThat(Contexts.count(context, "raftlog.listener.retrying")).isOne();
        cluster.await(cluster.leader("test").createLog("late", LogOptions.builder().build()));
        cluster.await(() -> status(context).state() == State.ACTIVE && instance.isReady());
        assertThat(Contexts.count(context, "raftlog.listener.retrying")).isZero();
        cluster.await(cluster.leader("test").deleteLog("late"));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "DELAY=soon, delay must be a duration",
    "DELAY=-1s, from 0 to 365 days",
    "DELAY=1s, delay needs a subscription",
    "COMMIT=1s, commitInterval needs a subscription",
    "TIMEOUT=30, from 100 ms",
    "TIMEOUT=PT1S, handlerTimeout needs a subscription"
  })
  void shouldRejectInvalidTimingAtStartup(String setting, String reason) {
    assertThatThrownBy(() -> Contexts.on(instance(false), new Unsubscribed(), setting))
        .hasMessageContainingAll("bean.take", reason);
  }

  private RaftLogs instance(boolean isClient) {
    return isClient ? cluster.addClient() : cluster.leader("test");
  }

  private void append(ApplicationContext context, String... texts) {
    cluster.await(context.getBean(RaftLogTemplate.class).appendAll("test", List.of(texts)));
  }

  private static ListenerStatus status(ApplicationContext context) {
    return context.getBean(RaftLogListeners.class).statuses().get(0);
  }
}
