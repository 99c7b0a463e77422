package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Message;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/** Tests the time between the start of a shutdown and the phase in which the listeners stop. */
@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead"})
@Tag("slow")
class ListenerShutdownTest {
  /** Fails its first call with each record, in the way that the record names. */
  static final class Flaky {
    final List<String> calls = new CopyOnWriteArrayList<>();

    @RaftLogListener(
        log = "test",
        subscription = "s",
        deadLetterLog = "dead",
        attempts = 1,
        handlerTimeout = "300ms")
    CompletionStage<Void> take(String failure) {
      boolean isRetry = calls.contains(failure);
      calls.add(failure);
      if (isRetry) {
        return CompletableFuture.completedFuture(null);
      }
      return switch (failure) {
        case "exception" -> throw new RejectedExecutionException();
        case "error" -> throw new NoClassDefFoundError();
        default -> new CompletableFuture<>();
      };
    }
  }

  private final Flaky listener = new Flaky();

  @Test
  void shouldUseNoAttemptOnceTheContextIsClosing(TestCluster cluster) {
    List<String> failures = List.of("exception", "error", "timeout");
    try (var context = Contexts.on(cluster.leader(), listener)) {
      RaftLogListeners listeners = context.getBean(RaftLogListeners.class);
      context.addApplicationListener(
          event -> {
            if (event instanceof ContextClosedEvent) {
              append(cluster, failures);
              cluster.await(
                  () ->
                      listeners.statuses().get(0).handled() + cluster.records("dead").size()
                          >= failures.size());
            }
          });
    }

    assertThat(cluster.records("dead")).isEmpty();
    assertThat(listener.calls).filteredOn("timeout"::equals).hasSizeGreaterThan(1);
  }

  @Test
  void shouldStillUseAttemptsAfterAChildContextHasClosed(TestCluster cluster) {
    try (var context = Contexts.on(cluster.leader(), listener)) {
      try (var child = new AnnotationConfigApplicationContext()) {
        child.setParent(context);
        child.refresh();
      }

      append(cluster, List.of("exception"));

      cluster.await(() -> cluster.records("dead").size() == 1);
    }
  }

  private static void append(TestCluster cluster, List<String> texts) {
    cluster.await(
        cluster.log("test").appendMessages("p", 0, texts.stream().map(Message::ofText).toList()));
  }
}
