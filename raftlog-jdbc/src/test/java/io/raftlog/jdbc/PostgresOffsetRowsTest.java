package io.raftlog.jdbc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.harness.database.PostgresServer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Has a server of its own, because these tests revoke privileges on the system catalog, and depend
 * on which other transactions are open.
 */
@Tag("slow")
class PostgresOffsetRowsTest extends SliceLocksContract {
  private static final AtomicInteger SCHEMAS = new AtomicInteger();
  private static PostgresServer server;

  @BeforeAll
  static void startServer(@TempDir Path directory) {
    server = PostgresServer.tryStart(directory).orElse(null);
    assumeTrue(server != null, "PostgreSQL is not installed");
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  String createDatabase() throws SQLException {
    return PostgresTest.withSchema(server.url(), "test" + SCHEMAS.incrementAndGet());
  }

  @Override
  String createOtherDatabase() throws SQLException {
    return PostgresTest.withSchema(server.createDatabase(), admin.getSchema());
  }
}
