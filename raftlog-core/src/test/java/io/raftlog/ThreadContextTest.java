package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.shared.ModuleThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Threads get the class loader of their owner's creator, and no caller's thread-local values. */
@Tag("jdk")
@Tag("slow")
class ThreadContextTest {
  private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

  private record Context(String tenant, ClassLoader loader) {
    static Context current() {
      return new Context(TENANT.get(), Thread.currentThread().getContextClassLoader());
    }
  }

  private final ClassLoader original = Thread.currentThread().getContextClassLoader();
  private final ClassLoader application = new ClassLoader(original) {};
  private final Context expected = new Context(null, application);

  @AfterEach
  void restore() {
    TENANT.remove();
    Thread.currentThread().setContextClassLoader(original);
  }

  private <T> T createInApplication(Supplier<T> creation) {
    TENANT.set("acme");
    Thread.currentThread().setContextClassLoader(application);
    T created = creation.get();
    Thread.currentThread().setContextClassLoader(original);
    return created;
  }

  @Test
  void shouldIsolateHandlersSubscribersAndCallbacks() {
    try (TestCluster cluster = createInApplication(() -> TestCluster.startedWithKeyIndex(1))) {
      RaftLog log = cluster.log("n1");
      CompletableFuture<Context> handler = new CompletableFuture<>();
      CompletableFuture<Context> subscriber = new CompletableFuture<>();
      log.consume("billing", record -> handler.complete(Context.current()));
      log.subscribe(StartAt.earliest(), record -> subscriber.complete(Context.current()));
      var callback =
          log.read(0, ReadOptions.DEFAULT.withWaitFor(SOON)).thenApply(result -> Context.current());

      get(log.append("p", 0, bytes("1")));

      assertThat(List.of(get(handler), get(subscriber), get(callback))).containsOnly(expected);
    }
  }

  @Test
  void shouldIsolateTimerTasks() {
    var timer = createInApplication(() -> ModuleThreads.timer("isolated-timer", 1));

    assertThat(get(CompletableFuture.supplyAsync(Context::current, timer.after(Duration.ZERO))))
        .isEqualTo(expected);
  }

  @Test
  void shouldEndTheTimersThreadsWhenItsLastTaskIsCancelled() {
    var timer = ModuleThreads.timer("idle-timer", 1);
    get(CompletableFuture.runAsync(() -> {}, timer.after(Duration.ZERO)));

    timer.schedule(() -> {}, Duration.ofDays(1)).cancel(false);

    await()
        .atMost(SOON)
        .untilAsserted(
            () ->
                assertThat(Thread.getAllStackTraces().keySet())
                    .extracting(Thread::getName)
                    .doesNotContain("idle-timer"));
  }

  @Test
  void shouldRunATaskOutsideTheContextThatAnAgentAttaches() throws Exception {
    ThreadPoolExecutor pool = ModuleThreads.pool("traced", 1);
    CompletableFuture<Boolean> isWrapped = new CompletableFuture<>();
    pool.execute(isWrapped::join);
    var seen = CompletableFuture.supplyAsync(Context::current, pool);

    // Like an agent, wrap the Runnable that ThreadPoolExecutor has received.
    Runnable submitted = pool.getQueue().take();
    pool.getQueue()
        .add(
            () -> {
              TENANT.set("acme");
              submitted.run();
              TENANT.remove();
            });
    isWrapped.complete(true);

    assertThat(get(seen).tenant()).isNull();
  }
}
