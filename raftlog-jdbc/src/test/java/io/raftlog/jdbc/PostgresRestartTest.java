package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.harness.database.PostgresServer;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Has a server of its own, because the concurrent tests of {@link PostgresTest} share theirs. */
@Tag("slow")
class PostgresRestartTest extends DatabaseFixture {
  @TempDir Path directory;
  private PostgresServer server;

  @Override
  String createDatabase() {
    server = PostgresServer.tryStart(directory).orElse(null);
    assumeTrue(server != null, "PostgreSQL is not installed");
    return closeLater(server).url();
  }

  @Override
  String createOtherDatabase() {
    return server.createDatabase();
  }

  @Test
  void shouldAcceptOutboxMessagesImmediatelyAfterADatabaseRestart() throws SQLException {
    Outbox closed = db.outbox(log, "shop");
    closed.close();
    server.restart();
    admin = transaction();

    closed.add(admin, message("a"));
    admin.commit();

    assertThat(query("SELECT id FROM raftlog_outbox")).hasSize(1);
  }
}
