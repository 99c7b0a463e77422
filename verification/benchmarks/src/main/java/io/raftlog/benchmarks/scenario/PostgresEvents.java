package io.raftlog.benchmarks.scenario;

import io.raftlog.benchmarks.contender.Contender.Description;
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
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * An event store in a PostgreSQL table with a unique key and version, and a synchronous standby.
 * Thread-safe.
 */
final class PostgresEvents implements AutoCloseable {
  private final PostgresServer server;
  private final ExecutorService writers;
  private final Queue<Connection> idle = new ConcurrentLinkedQueue<>();

  /** Starts the servers, and stores a history of random events for each key. */
  PostgresEvents(Path directory, int writerCount, int keys, int history) throws SQLException {
    server =
        PostgresServer.tryStart(directory)
            .orElseThrow(
                () -> new TrialException("the events workload needs PostgreSQL; install it"));
    writers = Executors.newFixedThreadPool(writerCount);
    for (int i = 0; i < writerCount; i++) {
      idle.add(DriverManager.getConnection(server.url()));
    }
    try (Statement statement = idle.element().createStatement()) {
      statement.execute(
          """
          CREATE TABLE event (key text, version int, payload bytea);
          INSERT INTO event
            SELECT 'key-' || k, v, substr(sha512(seed) || sha512(seed || seed), 1, %s)
            FROM generate_series(1, %s) v, generate_series(0, %s) k,
              LATERAL (SELECT int8send(k::bigint * 1000 + v) AS seed) s
            ORDER BY v, k;
          ALTER TABLE event ADD PRIMARY KEY (key, version);
          ANALYZE event
          """
              .formatted(EventsScenario.PAYLOAD_BYTES, history, keys - 1));
    }
    server.startSynchronousStandby();
  }

  /** The server's version and settings. Must not be called while a write is in flight. */
  Description description() throws SQLException {
    DatabaseMetaData database = idle.element().getMetaData();
    return new Description(
        "PostgreSQL",
        database.getDatabaseMajorVersion() + "." + database.getDatabaseMinorVersion(),
        true,
        false,
        Map.of("synchronous_standby_names", "`*`, with one standby"));
  }

  /** Reads a key's history, then appends an event unless the key has changed. */
  CompletableFuture<?> readAndAppend(String key, byte[] payload) {
    return CompletableFuture.runAsync(
        () -> {
          Connection connection = idle.remove();
          try {
            append(connection, key, read(connection, key) + 1, payload);
          } catch (SQLException e) {
            throw new TrialException("PostgreSQL has failed: " + e, e);
          } finally {
            idle.add(connection);
          }
        },
        writers);
  }

  private static int read(Connection connection, String key) throws SQLException {
    try (PreparedStatement select =
        connection.prepareStatement(
            "SELECT version, payload FROM event WHERE key = ? ORDER BY version")) {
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

  private static void append(Connection connection, String key, int version, byte[] payload)
      throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO event VALUES (?, ?, ?) ON CONFLICT DO NOTHING")) {
      insert.setString(1, key);
      insert.setInt(2, version);
      insert.setBytes(3, payload);
      insert.executeUpdate();
    }
  }

  @Override
  public void close() throws SQLException {
    writers.shutdown();
    try (server) {
      for (Connection connection : idle) {
        connection.close();
      }
    }
  }
}
