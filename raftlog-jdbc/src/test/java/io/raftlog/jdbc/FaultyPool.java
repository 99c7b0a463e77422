package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/**
 * A small connection pool with injectable faults. Its connections default to serializable isolation
 * without auto-commit, and the pool checks that callers restore these settings.
 */
final class FaultyPool implements AutoCloseable {
  /**
   * Runs before each call on a connection. It receives the SQL for {@code prepareStatement}, and
   * otherwise the method's name.
   */
  interface Hook {
    void before(String call, Connection physical) throws Exception;
  }

  private static final int CHECK_MILLIS = 5_000;

  volatile Hook hook = (call, physical) -> {};
  volatile boolean isDown;
  final Semaphore free;
  private final AtomicInteger returnedChanged = new AtomicInteger();
  private final String url;
  private final Deque<Connection> idle = new ArrayDeque<>();
  private boolean isClosed;

  /** The timeout that the URL gives a new connection. */
  private volatile int networkTimeout;

  FaultyPool(String url, int size) {
    this.url = url;
    this.free = new Semaphore(size, true);
  }

  static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(FaultyPool.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  DataSource dataSource() {
    return proxy(DataSource.class, (self, method, arguments) -> borrow());
  }

  private Connection borrow() throws Exception {
    free.acquire();
    Connection physical;
    try {
      physical = take();
    } catch (SQLException e) {
      free.release();
      throw e;
    }
    AtomicBoolean isReturned = new AtomicBoolean();
    return proxy(
        Connection.class,
        (self, method, arguments) -> {
          if (method.getName().equals("close")) {
            if (!isReturned.getAndSet(true)) {
              giveBack(physical);
            }
            return null;
          }
          hook.before(
              method.getName().equals("prepareStatement")
                  ? (String) arguments[0]
                  : method.getName(),
              physical);
          try {
            return method.invoke(physical, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  private synchronized Connection take() throws SQLException {
    if (isDown || isClosed) {
      throw new SQLException("the pool has timed out"); // without an SQL state, as in some pools
    }
    if (!idle.isEmpty()) {
      return idle.remove();
    }
    Connection connection = DriverManager.getConnection(url);
    networkTimeout = connection.getNetworkTimeout();
    connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
    connection.setAutoCommit(false);
    return connection;
  }

  private synchronized void giveBack(Connection physical) throws SQLException {
    free.release();
    if (isClosed || physical.isClosed()) {
      physical.close();
      return;
    }
    boolean isChanged = physical.getAutoCommit() || physical.getNetworkTimeout() != networkTimeout;
    try {
      // Reading the isolation level is a query, which must not hang if a test has silenced the
      // link.
      physical.setNetworkTimeout(Runnable::run, CHECK_MILLIS);
      isChanged |= physical.getTransactionIsolation() != Connection.TRANSACTION_SERIALIZABLE;
      physical.setNetworkTimeout(Runnable::run, networkTimeout);
      idle.add(physical);
    } finally {
      returnedChanged.addAndGet(isChanged ? 1 : 0);
    }
  }

  @Override
  public synchronized void close() throws SQLException {
    isClosed = true;
    for (Connection connection : idle) {
      connection.close();
    }
    assertThat(returnedChanged).as("connections returned with changed settings").hasValue(0);
  }
}
