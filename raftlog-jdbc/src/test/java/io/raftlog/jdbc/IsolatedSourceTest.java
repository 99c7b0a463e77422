package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests that a caller sees the data source behave as if it ran on the caller's thread. */
class IsolatedSourceTest {
  @Test
  void shouldThrowAnUncheckedExceptionOfTheDataSourceUnchanged() {
    RuntimeException failure = new IllegalStateException("no tenant");
    IsolatedSource source =
        new IsolatedSource(
            () -> {
              throw failure;
            });

    assertThatThrownBy(source::open).isSameAs(failure);
  }

  @Test
  void shouldEndTheDataSourcesWaitAtAnInterrupt() {
    SQLException failure = new SQLException("interrupted");
    Thread caller = Thread.currentThread();
    IsolatedSource source =
        new IsolatedSource(
            () -> {
              interruptAndAwaitInterrupt(caller);
              throw failure;
            });

    assertThatThrownBy(source::open).isSameAs(failure);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void shouldNotLeakAConnectionThatArrivesAfterAnInterrupt() throws SQLException {
    Connection connection = FaultyPool.proxy(Connection.class, (self, method, arguments) -> null);
    Thread caller = Thread.currentThread();
    IsolatedSource source =
        new IsolatedSource(
            () -> {
              interruptAndAwaitInterrupt(caller);
              return connection;
            });

    assertThat(source.open()).isSameAs(connection);
    assertThat(Thread.interrupted()).isTrue();
  }

  private static void interruptAndAwaitInterrupt(Thread caller) {
    caller.interrupt();
    assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
  }
}
