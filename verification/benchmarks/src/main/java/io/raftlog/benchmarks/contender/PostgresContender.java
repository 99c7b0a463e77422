package io.raftlog.benchmarks.contender;

import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.load.AppendLoad;
import io.raftlog.benchmarks.load.Load;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.database.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * An event store in a PostgreSQL table with a unique key and version, and a synchronous standby.
 */
final class PostgresContender implements Contender {
  private final List<ProcessHandle> postmasters = new ArrayList<>();
  private final String version;
  private final ExecutorService writers = Executors.newFixedThreadPool(Row.EVENTS.inFlight());
  private final Queue<Connection> idle = new ConcurrentLinkedQueue<>();

  PostgresContender(Path directory) throws SQLException {
    PostgresServer server =
        PostgresServer.tryStart(directory)
            .orElseThrow(
                () -> new TrialException("the section events needs PostgreSQL; install it"));
    postmasters.add(postmaster(server));
    postmasters.add(postmaster(server.startSynchronousStandby()));
    for (int i = 0; i < Row.EVENTS.inFlight(); i++) {
      idle.add(DriverManager.getConnection(server.url()));
    }
    DatabaseMetaData database = idle.element().getMetaData();
    version = database.getDatabaseMajorVersion() + "." + database.getDatabaseMinorVersion();
  }

  /** Returns the parent of all of a server's processes. */
  private static ProcessHandle postmaster(PostgresServer server) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement();
        ResultSet pid = statement.executeQuery("SELECT pg_backend_pid()")) {
      pid.next();
      return ProcessHandle.of(pid.getLong(1)).flatMap(ProcessHandle::parent).orElseThrow();
    }
  }

  @Override
  public String version() {
    return "PostgreSQL " + version;
  }

  @Override
  public List<ProcessHandle> processes() {
    List<ProcessHandle> all = new ArrayList<>(postmasters);
    postmasters.forEach(postmaster -> postmaster.children().forEach(all::add));
    all.add(ProcessHandle.current());
    return all;
  }

  /** Creates the row's table, with a history of random events for each key. */
  @Override
  public Load open(Row row, Entrant entrant, int records, Payloads payloads) throws SQLException {
    String table = row.label();
    try (Statement statement = idle.element().createStatement()) {
      statement.execute(
          """
          CREATE TABLE %1$s (key text, version int, payload bytea);
          INSERT INTO %1$s
            SELECT 'key-' || k, v, substr(sha512(seed) || sha512(seed || seed), 1, %2$s)
            FROM generate_series(1, %3$s) v, generate_series(0, %4$s) k,
              LATERAL (SELECT int8send(k::bigint * 1000 + v) AS seed) s
            ORDER BY v, k;
          ALTER TABLE %1$s ADD PRIMARY KEY (key, version);
          ANALYZE %1$s
          """
              .formatted(
                  table, Payloads.SMALL_BYTES, EventHistories.HISTORY, EventHistories.KEYS - 1));
    }
    return new AppendLoad(
        row,
        records,
        payloads,
        (unusedKey, payload) -> readAndAppend(table, EventHistories.keyOf(payload), payload));
  }

  /** Reads a key's history, then appends an event unless the key has changed. */
  private CompletableFuture<?> readAndAppend(String table, String key, byte[] payload) {
    return CompletableFuture.runAsync(
        () -> {
          Connection connection = idle.remove();
          try {
            append(connection, table, key, read(connection, table, key) + 1, payload);
          } catch (SQLException e) {
            throw new TrialException("PostgreSQL has failed: " + e, e);
          } finally {
            idle.add(connection);
          }
        },
        writers);
  }

  private static int read(Connection connection, String table, String key) throws SQLException {
    try (PreparedStatement select =
        connection.prepareStatement(
            "SELECT version, payload FROM " + table + " WHERE key = ? ORDER BY version")) {
      select.setString(1, key);
      int version = 0;
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          version = rows.getInt(1);
        }
      }
      return version;
    }
  }

  private static void append(
      Connection connection, String table, String key, int version, byte[] payload)
      throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO " + table + " VALUES (?, ?, ?) ON CONFLICT DO NOTHING")) {
      insert.setString(1, key);
      insert.setInt(2, version);
      insert.setBytes(3, payload);
      insert.executeUpdate();
    }
  }
}
