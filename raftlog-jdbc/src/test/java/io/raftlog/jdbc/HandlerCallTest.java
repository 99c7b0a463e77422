package io.raftlog.jdbc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlog.internal.shared.StoreBatch;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Abandons a call whose connection is slow to abort, as a TLS connection is during a write. */
class HandlerCallTest {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CompletableFuture<Void> writeBegun = new CompletableFuture<>();
  private final CompletableFuture<Void> writeEnded = new CompletableFuture<>();
  private final CompletableFuture<Void> firstAbortBegun = new CompletableFuture<>();
  private final CompletableFuture<Void> endOfTest = new CompletableFuture<>();
  private final AtomicInteger finishedAborts = new AtomicInteger();
  private final HandlerCall call =
      new HandlerCall(FaultyPool.proxy(StoreBatch.class, (self, method, arguments) -> null));
  private Future<Throwable> failure;

  @BeforeEach
  void startBlockedWrite() throws Exception {
    TransactionalHandler<Object> handler =
        (connection, records) -> {
          writeBegun.complete(null);
          writeEnded.join(); // Ignores interrupts, like a socket.
        };
    failure =
        threads.submit(() -> catchThrowable(() -> call.run(connection(), handler, List.of())));
    writeBegun.get(30, SECONDS);
  }

  @AfterEach
  void stop() {
    writeEnded.complete(null);
    endOfTest.complete(null);
    threads.shutdown();
  }

  @Test
  void shouldNotWaitForAnAbortThatBlocks() throws Exception {
    assertThat(threads.submit(call::abandon).get(30, SECONDS)).isTrue();
    firstAbortBegun.get(30, SECONDS);

    assertThat(threads.submit(call::abandon).get(30, SECONDS)).isTrue();
    assertThat(finishedAborts).hasValue(0);
  }

  @Test
  void shouldAbortTheConnectionBeforeItCanReturnToThePool() throws Exception {
    threads.execute(call::abandon);
    firstAbortBegun.get(30, SECONDS);

    writeEnded.complete(null);

    assertThat(failure.get(30, SECONDS)).isInstanceOf(TimeoutException.class);
    assertThat(finishedAborts).hasValue(1);
  }

  /** Returns a PostgreSQL connection whose first abort blocks until the test ends. */
  private Connection connection() {
    return FaultyPool.proxy(
        Connection.class,
        (self, method, arguments) -> {
          if (method.getName().equals("getMetaData")) {
            return FaultyPool.proxy(DatabaseMetaData.class, (data, getter, none) -> "PostgreSQL");
          }
          assertThat(method.getName()).isEqualTo("abort");
          if (firstAbortBegun.complete(null)) {
            endOfTest.join();
          }
          finishedAborts.incrementAndGet();
          return null;
        });
  }
}
