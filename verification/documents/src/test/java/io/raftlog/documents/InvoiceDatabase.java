package io.raftlog.documents;

import static org.awaitility.Awaitility.await;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;

/**
 * An H2 database with a table of invoices, which can be backed up and restored while consumers run.
 * The table has no unique key, so that a repeated effect shows. Thread-safe.
 */
final class InvoiceDatabase implements AutoCloseable {
  private static final int MAX_CONNECTIONS = 100;
  private static final String IS_FAILURE_TABLE = "table_name IN ('RAFTLOG_FAILURE', 'RAFTLOG_GAP')";

  private final JdbcConnectionPool pool =
      JdbcConnectionPool.create(
          "jdbc:h2:mem:%s;LOCK_TIMEOUT=30000;QUERY_CACHE_SIZE=100".formatted(UUID.randomUUID()),
          "",
          "");

  /** Each open connection holds one permit. A backup or restore holds all, so it is atomic. */
  private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);

  InvoiceDatabase() throws SQLException {
    pool.setMaxConnections(MAX_CONNECTIONS);
    execute("CREATE TABLE invoices (id INT, record_offset BIGINT)");
    execute("CREATE SCHEMA backup; CREATE SCHEMA older");
  }

  DataSource dataSource() {
    return proxy(
        DataSource.class,
        (self, method, arguments) ->
            method.getName().equals("getConnection") ? connect() : call(pool, method, arguments));
  }

  private Connection connect() throws SQLException {
    Connection connection = pool.getConnection();
    permits.acquireUninterruptibly();
    AtomicBoolean isOpen = new AtomicBoolean(true);
    return proxy(
        Connection.class,
        (self, method, arguments) -> {
          try {
            return call(connection, method, arguments);
          } finally {
            if (method.getName().equals("close") && isOpen.getAndSet(false)) {
              permits.release();
            }
          }
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            InvoiceDatabase.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /** Copies the invoices and all of raftlog's tables, and replaces the previous backup. */
  void backUp() throws SQLException {
    forEachTable("TRUE", "DROP TABLE IF EXISTS backup.@; CREATE TABLE backup.@ AS TABLE @");
  }

  void restore() throws SQLException {
    forEachTable("TRUE", "DELETE FROM @; INSERT INTO @ TABLE backup.@");
  }

  /** Takes a dump as from before the migration that has added the failure tables. */
  void takeOlderDump() throws SQLException {
    forEachTable("NOT " + IS_FAILURE_TABLE, "CREATE TABLE older.@ AS TABLE @");
  }

  void restoreOlderDump() throws SQLException {
    forEachTable("NOT " + IS_FAILURE_TABLE, "DELETE FROM @; INSERT INTO @ TABLE older.@");
  }

  /** Has the effect of a move to another database that omits the rows of the failure tables. */
  void emptyFailureTables() throws SQLException {
    forEachTable(IS_FAILURE_TABLE, "DELETE FROM @");
  }

  /** Executes statements for each matching table, whose name replaces the {@code @}. */
  private void forEachTable(String condition, String statements) throws SQLException {
    // A blocking acquire could starve a thread that needs a second connection to release its first.
    await("the end of all transactions")
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .atMost(Duration.ofMinutes(1))
        .until(() -> permits.tryAcquire(MAX_CONNECTIONS));
    try {
      for (String table :
          query(
              "SELECT table_name FROM information_schema.tables WHERE table_schema = 'PUBLIC' AND "
                  + condition)) {
        execute(statements.replace("@", table));
      }
    } finally {
      permits.release(MAX_CONNECTIONS);
    }
  }

  /** Returns the order id of each invoice. */
  List<Integer> invoicedOrders() throws SQLException {
    return query("SELECT id FROM invoices").stream().map(Integer::valueOf).toList();
  }

  private List<String> query(String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection connection = pool.getConnection();
        var statement = connection.createStatement();
        var rows = statement.executeQuery(sql)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = pool.getConnection();
        var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() {
    pool.dispose();
  }
}
