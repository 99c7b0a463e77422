package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.AppendResult;
import io.raftlog.RaftLog;
import io.raftlog.RetryLaterException;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that the starter's threads take nothing from their callers, and end with the context. */
@Tag("jdk")
@Isolated("lists all threads")
@Tag("slow")
class StarterThreadsTest {
  private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

  private record Seen(String thread, Optional<String> tenant, ClassLoader loader) {
    static Seen here() {
      Thread thread = Thread.currentThread();
      return new Seen(
          thread.getName(), Optional.ofNullable(TENANT.get()), thread.getContextClassLoader());
    }
  }

  static final class Listener {
    final CompletableFuture<Seen> seen = new CompletableFuture<>();

    @RaftLogListener(log = "test", subscription = "")
    void on(String text) {
      seen.complete(Seen.here());
      throw new RetryLaterException("as the test wants it", Duration.ofHours(1));
    }
  }

  private final ClassLoader original = Thread.currentThread().getContextClassLoader();

  @AfterEach
  void restoreThread() {
    TENANT.remove();
    Thread.currentThread().setContextClassLoader(original);
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldIsolateAListenerAndLeaveNoThread(TestCluster cluster) throws InterruptedException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    Listener listener = new Listener();
    TENANT.set("starter");
    try (var context = Contexts.on(cluster.leader(), listener)) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      cluster.await(template.append("test", "a", Duration.ofHours(1)));
      cluster.await(template.append("test", new byte[2 << 20])::isCompletedExceptionally);

      assertThat(cluster.await(listener.seen).tenant()).isEmpty();
    }
    cluster.stop(cluster.leader());

    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (!before.contains(thread) && thread.getName().startsWith("raftlog-")) {
        thread.join(7_000); // less than the interval of a recurring warning
        assertThat(thread.isAlive()).as(thread.getName()).isFalse();
      }
    }
  }

  @Test
  @RaftLogCluster(nodes = 2)
  void shouldRunTheCallbackOfATimeoutOnAThreadOfTheTemplate(TestCluster cluster) {
    cluster.kill(cluster.node("n2"));
    ClassLoader application = new ClassLoader(original) {};
    Thread.currentThread().setContextClassLoader(application);
    try (var context = Contexts.on(cluster.node("n1"), new Object())) {
      Thread.currentThread().setContextClassLoader(original);
      TENANT.set("caller");

      CompletableFuture<Seen> seen =
          context
              .getBean(RaftLogTemplate.class)
              .append("test", "a", Duration.ofSeconds(1))
              .handle((result, thrown) -> Seen.here());

      assertThat(cluster.await(seen))
          .isEqualTo(new Seen("raftlog-n1-template-callback", Optional.empty(), application));
    }
  }

  @Test
  @RaftLogCluster(nodes = 2)
  void shouldNotRunTheCallbackOfAQueuedAppendInAnotherCall(TestCluster cluster) {
    RaftLog log = cluster.node("n1").log("test");
    try (var context = Contexts.on(cluster.node("n1"), new Object())) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      cluster.await(template.append("test", "a"));
      cluster.kill(cluster.node("n2"));
      cluster.await(() -> log.status().leader().isEmpty());
      // The producer rejects this record as soon as any thread takes it from the queue.
      CompletableFuture<Seen> seen =
          template
              .append("test", new byte[2 << 20], Duration.ofHours(1))
              .handle((result, thrown) -> Seen.here());
      cluster.restart(cluster.node("n2"));
      cluster.await(() -> log.status().leader().isPresent());

      TENANT.set("another caller");
      CompletableFuture<AppendResult> other = template.append("test", "b");

      assertThat(cluster.await(seen).tenant()).isEmpty();
      cluster.await(other);
    }
  }
}
