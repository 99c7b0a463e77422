package io.raftlog.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the database contract tests on H2. */
@Execution(ExecutionMode.CONCURRENT)
class H2Test {
  private static String newUrl() {
    return "jdbc:h2:mem:%s;LOCK_TIMEOUT=300".formatted(UUID.randomUUID());
  }

  @Nested
  @Tag("slow")
  @Execution(ExecutionMode.CONCURRENT)
  class LogRestores extends LogRestoreContract {
    @Override
    String createDatabase() {
      return newUrl();
    }

    @Override
    String createOtherDatabase() {
      return newUrl();
    }
  }

  @Nested
  @Tag("slow")
  @Execution(ExecutionMode.CONCURRENT)
  class MoveCommand extends MoveToContract {
    @Override
    String createDatabase() {
      return newUrl();
    }

    @Override
    String createOtherDatabase() {
      return newUrl();
    }
  }

  @Nested
  @Tag("slow")
  @Execution(ExecutionMode.CONCURRENT)
  class ReplayedCopies extends ReplayContract {
    @Override
    String createDatabase() {
      return newUrl();
    }

    @Override
    String createOtherDatabase() {
      return newUrl();
    }
  }

  @Nested
  @Tag("slow")
  @Execution(ExecutionMode.CONCURRENT)
  class Conversions extends ConversionContract {
    @Override
    String createDatabase() {
      return newUrl();
    }

    @Override
    String createOtherDatabase() {
      return newUrl();
    }
  }

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  class Outboxes extends OutboxContract {
    @Override
    String createDatabase() {
      return newUrl();
    }

    @Override
    String createOtherDatabase() {
      return newUrl();
    }
  }

  @Nested
  @Tag("slow")
  @Execution(ExecutionMode.CONCURRENT)
  class LostCommits extends LostCommitsContract {
    @Override
    String createDatabase() {
      return newUrl();
    }

    @Override
    String createOtherDatabase() {
      return newUrl();
    }
  }

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  class Consumers extends ConsumerContract {
    @Override
    String createDatabase() {
      return newUrl();
    }

    @Override
    String createOtherDatabase() {
      return newUrl();
    }
  }

  @Test
  void shouldKeepCommitsWhenAFileDatabaseStopsAbruptly(@TempDir Path directory)
      throws SQLException {
    String url = "jdbc:h2:" + directory.resolve("shop");
    DataSource source =
        FaultyPool.proxy(
            DataSource.class, (self, method, arguments) -> DriverManager.getConnection(url));
    try (Connection connection = source.getConnection()) {
      Database.of(source).createTables();
      Sql.update(
          connection,
          "INSERT INTO raftlog_mark VALUES ('orders', 'billing', ?, 7)",
          UUID.randomUUID());
      connection.createStatement().execute("SHUTDOWN IMMEDIATELY");
    }

    try (Connection connection = source.getConnection()) {
      assertThat(
              Sql.query(
                  connection,
                  "SELECT mark FROM raftlog_mark WHERE log = 'orders'",
                  row -> row.getLong(1)))
          .containsExactly(7L);
    }
  }

  @Test
  void shouldRejectAnotherDatabaseByName() {
    DatabaseMetaData metaData =
        FaultyPool.proxy(DatabaseMetaData.class, (self, method, arguments) -> "MySQL");
    Connection connection =
        FaultyPool.proxy(Connection.class, (self, method, arguments) -> metaData);
    DataSource source = FaultyPool.proxy(DataSource.class, (self, method, arguments) -> connection);

    assertThatThrownBy(() -> Database.of(source))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("MySQL");
  }

  @ParameterizedTest
  @CsvSource({
    "schema-h2.sql, feedc73d77e4a117",
    "schema-postgresql.sql, 917c69e3b6e8d5e3",
    "schema-h2-2.sql, 1529a538fcb8a437",
    "schema-postgresql-2.sql, 1529a538fcb8a437"
  })
  void shouldKeepTheStatementsOfTheSchemaFiles(String file, String digest) throws Exception {
    byte[] statements = Schema.read(file).replaceAll("(--.*|\\s)+", " ").getBytes(UTF_8);

    assertThat(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(statements)))
        .as("existing databases keep their tables, so a change needs a separate migration file")
        .startsWith(digest);
  }
}
