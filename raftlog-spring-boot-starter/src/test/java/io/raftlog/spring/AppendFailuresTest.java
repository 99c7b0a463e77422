package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.NodeClosedException;
import io.raftlog.internal.shared.NonBlockingThread;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.spring.internal.RecurringWarnings;
import io.raftlog.spring.internal.template.AppendFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class AppendFailuresTest {
  @AutoClose private final LogLines lines = new LogLines("io.raftlog");

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldLogAndCountEachRejectedAppendOnce(TestCluster cluster) {
    try (var context = Contexts.on(cluster.leader(), new Object())) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      cluster.await(template.append("test", new byte[2 << 20])::isCompletedExceptionally);
      cluster.await(cluster.log().producer("spring/n1"));
      cluster.await(template.append("test", "fenced")::isCompletedExceptionally);
      assertThatThrownBy(() -> template.append("missing", "a"))
          .isInstanceOf(IllegalArgumentException.class);

      assertThat(Contexts.count(context, "raftlog.template.failures")).isEqualTo(3);
      assertThat(Contexts.count(context, "raftlog.append.failures")).isEqualTo(2);
      assertThat(lines.warnings())
          .filteredOn(line -> line.contains("1 append(s) of the RaftLogTemplate failed"))
          .hasSize(3);
    }
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldCountEachFailedRequestAndNumberedAppendOnce(TestCluster cluster) {
    try (var context = Contexts.on(cluster.leader(), new Object())) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      List<Runnable> calls =
          List.of(
              () -> template.appendRequest("test", "", null, "empty id").join(),
              () -> template.appendRequest("test", "no index", null, "a").join(),
              () -> template.appendRequest("test", "no value", null, null).join(),
              () -> template.appendOnce("test", "shop", 0, new byte[2 << 20]).join(),
              () -> template.appendOnce("test", "shop", 0, null).join());

      for (int i = 0; i < calls.size(); i++) {
        assertThatThrownBy(calls.get(i)::run).isInstanceOf(RuntimeException.class);
        // The empty id is the remote caller's mistake, which only the log counts.
        assertThat(Contexts.count(context, "raftlog.template.failures")).isEqualTo(i);
        assertThat(Contexts.count(context, "raftlog.append.failures")).isEqualTo(i + 1);
      }
    }
  }

  @Test
  @RaftLogCluster(nodes = 2)
  void shouldReportTimeoutsAndTheAppendsThatAShutdownAbandons(TestCluster cluster) {
    cluster.kill(cluster.node("n2"));
    AppendFailures failures;
    try (var context = Contexts.on(cluster.node("n1"), new Object(), "shutdown-timeout=1ms")) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      failures = template.failures();
      cluster.await(template.append("test", "a", Duration.ofMillis(1))::isCompletedExceptionally);
      for (int i = 0; i < 3; i++) {
        template.append("test", "b").cancel(false);
      }
    }
    assertThat(failures.count()).isEqualTo(4);
    assertThat(lines.warnings().toString())
        .contains("no leader within 1 ms", "closed with 3 appends", "2 append(s)");
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldFlushAClientsAppendsWhenTheContextCloses(TestCluster cluster) {
    try (var context =
        Contexts.on(
            cluster.addClient(),
            new Object(),
            "shutdown-timeout=1m",
            "serve.address=127.0.0.1:0",
            "serve.rules-file=only-on-members")) {
      for (int i = 0; i < 100; i++) {
        var unused = context.getBean(RaftLogTemplate.class).append("test", "a");
      }
    }
    assertThat(cluster.records()).hasSize(100);
  }

  @Test
  @RaftLogCluster(nodes = 2)
  void shouldRejectOnlyTheCallsThatArriveDuringAShutdown(TestCluster cluster) throws Exception {
    cluster.kill(cluster.node("n2"));
    try (var context = Contexts.on(cluster.node("n1"), new Object(), "shutdown-timeout=1m")) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      var accepted = template.send("test", "accepted");
      Thread closing = new Thread(template::close);
      closing.start();
      cluster.await(() -> closing.getState() == Thread.State.TIMED_WAITING);

      assertThatThrownBy(() -> template.send("test", "late"))
          .isInstanceOf(NodeClosedException.class);
      assertThat(template.append("test", "late")).isCompletedExceptionally();
      cluster.restart(cluster.node("n2"));
      closing.join();

      cluster.await(accepted);
      assertThat(Application.texts(cluster.records())).containsExactly("accepted");
      assertThat(template.failures().count()).isEqualTo(2);
      assertThat(lines.warnings().toString()).contains("the RaftLogTemplate is closed");
    }
  }

  @Test
  @RaftLogCluster(nodes = 2)
  void shouldSendInACallbackUntilTheQueueIsFull(TestCluster cluster) throws Exception {
    cluster.kill(cluster.node("n2"));
    try (var context = Contexts.on(cluster.node("n1"), new Object(), "shutdown-timeout=1ms")) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      NonBlockingThread.lend();
      try {
        for (int i = 0; i < RaftLogTemplateTest.MAX_PENDING_APPENDS; i++) {
          assertThat(template.send("test", "fits")).isNotDone();
        }
        assertThatThrownBy(() -> template.send("test", "does not fit"))
            .isInstanceOf(IllegalStateException.class);
      } finally {
        NonBlockingThread.takeBack();
      }

      assertThat(lines.warnings().toString()).contains("waiting for capacity");
    }
  }

  @Test
  void shouldLogTheFirstEventImmediatelyAndSummarizeLaterEvents() {
    List<Runnable> timers = new ArrayList<>();
    List<Long> logged = new ArrayList<>();
    RecurringWarnings warnings =
        new RecurringWarnings(
            (task, delay) -> {
              timers.add(task);
              return new CompletableFuture<>();
            });
    for (int i = 0; i < 5; i++) {
      warnings.add("kind", logged::add);
    }
    assertThat(logged).containsExactly(1L);

    timers.remove(0).run();
    timers.remove(0).run();

    assertThat(logged).containsExactly(1L, 4L);
    assertThat(timers).isEmpty();
  }
}
