package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.ConsumerFeed;
import io.raftlog.ProblemKind;
import io.raftlog.harness.database.PostgresServer;
import io.raftlog.harness.faults.TcpProxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the database contract tests on a real PostgreSQL server, plus scenarios that H2 cannot
 * reproduce. The nested classes run concurrently, and share one database.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class PostgresTest {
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

  /** Returns the URL of a new schema, which is much faster to create than a new database. */
  private static String newUrl() throws SQLException {
    return withSchema(server.url(), "test" + SCHEMAS.incrementAndGet());
  }

  private static String otherUrl(String schema) throws SQLException {
    return withSchema(server.createDatabase(), schema);
  }

  static String withSchema(String url, String schema) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url)) {
      Sql.update(connection, "CREATE SCHEMA " + schema);
    }
    return url + "&currentSchema=" + schema;
  }

  /** Instances that start together can also meet a table that is newer than their statement. */
  @Test
  void shouldFindTheSchemaOfATableThatIsNewerThanTheSnapshot() throws SQLException {
    try (Connection reader = DriverManager.getConnection(server.url());
        Connection creator = DriverManager.getConnection(server.url())) {
      reader.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      reader.setAutoCommit(false);
      Sql.query(reader, "SELECT 1", row -> row.getInt(1));
      Sql.update(creator, "CREATE SCHEMA \"Late one\"; CREATE TABLE \"Late one\".late (id INT)");
      Sql.update(reader, "SET search_path = \"Late one\"");

      assertThat(Tables.findSchema(reader, "late")).isEqualTo("\"Late one\"");
    }
  }

  @Nested
  class LogRestores extends LogRestoreContract {
    @Override
    String createDatabase() throws SQLException {
      return newUrl();
    }

    @Override
    String createOtherDatabase() throws SQLException {
      return otherUrl(admin.getSchema());
    }
  }

  @Nested
  class MoveCommand extends MoveToContract {
    @Override
    String createDatabase() throws SQLException {
      return newUrl();
    }

    @Override
    String createOtherDatabase() throws SQLException {
      return otherUrl(admin.getSchema());
    }
  }

  @Nested
  class ReplayedCopies extends ReplayContract {
    @Override
    String createDatabase() throws SQLException {
      return newUrl();
    }

    @Override
    String createOtherDatabase() throws SQLException {
      return otherUrl(admin.getSchema());
    }

    /** Without its own limit, the check would wait for 27 seconds. */
    @Test
    void shouldNotDelayAStartWhileATableIsLocked() throws Exception {
      db = Database.of(closeLater(new FaultyPool(url + "&socketTimeout=60", 2)).dataSource());
      Connection maintenance = transaction();
      Sql.update(maintenance, "LOCK TABLE raftlog_gap IN SHARE MODE");
      long start = System.nanoTime();

      startBilling(ONE_ATTEMPT);

      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
      maintenance.commit();
      append("a");
      assertBilled("a");
    }

    /** The upgrade that {@link Ledger#checkTables} advises. */
    @Test
    void shouldUseTablesThatAMigrationAddsInALaterSchema() throws Exception {
      Sql.update(admin, "DROP TABLE raftlog_failure, raftlog_gap");
      db = Database.of(poolWithEarlierSchema().dataSource());
      append("a");
      assertThatThrownBy(() -> startBilling(ONE_ATTEMPT)).hasMessageContaining("postgresql-2.sql");

      Sql.update(admin, Schema.read("schema-postgresql-2.sql"));
      startBilling(ONE_ATTEMPT);
      append("b");

      assertBilled("a", "b");
      assertThat(query("SELECT next FROM raftlog_gap")).containsExactly("0");
    }

    @ParameterizedTest
    @ValueSource(
        strings = {
          "prepareThreshold=-1",
          "preferQueryMode=simple&autosave=always",
          "stringtype=unspecified&reWriteBatchedInserts=true"
        })
    void shouldReplayInAnyDriverMode(String mode) throws Exception {
      db = Database.of(closeLater(new FaultyPool(url + "&" + mode, 1)).dataSource());

      shouldApplyOneOfTwoDeadLettersAndADeliberateSecondReplay();
    }

    @Test
    void shouldRebuildWithAGeneratedColumnInTheLedger() throws Exception {
      Sql.update(
          admin,
          "ALTER TABLE raftlog_gap ADD size BIGINT GENERATED ALWAYS AS (next - first) STORED");
      append("a");
      startBilling(ONE_ATTEMPT);
      assertBilled("a");

      db.rebuild(log, "billing", 0, connection -> Sql.update(connection, "DELETE FROM bills"));

      assertBilled("a");
    }

    @Test
    void shouldNameTheGrantsForARoleThatMayUseOnlyTheOlderTables() throws Exception {
      String role = admin.getSchema();
      Sql.update(
          admin,
          """
          CREATE ROLE %1$s; GRANT USAGE ON SCHEMA %1$s TO %1$s;
          GRANT ALL ON raftlog_outbox, raftlog_mark, raftlog_position, bills TO %1$s
          """
              .formatted(role));
      db =
          Database.of(
              closeLater(new FaultyPool(url + "&options=-c%20role=" + role, 1)).dataSource());

      db.createTables();

      assertThatThrownBy(() -> startBilling(QUICK)).hasMessageContaining("grant SELECT");
    }
  }

  @Nested
  class Conversions extends ConversionContract {
    @Override
    String createDatabase() throws SQLException {
      return newUrl();
    }

    @Override
    String createOtherDatabase() throws SQLException {
      return otherUrl(admin.getSchema());
    }
  }

  @Nested
  class Outboxes extends OutboxContract {
    @Override
    String createDatabase() throws SQLException {
      return newUrl();
    }

    @Override
    String createOtherDatabase() throws SQLException {
      return otherUrl(admin.getSchema());
    }

    @Test
    void shouldReportAnUnfitInstanceWhileItsLinkIsSilent() throws SQLException {
      TcpProxy proxy = closeLater(TcpProxy.start(server.port()));
      String proxied =
          server.urlThrough(proxy.port()) + "&loginTimeout=3&currentSchema=" + admin.getSchema();
      db =
          Database.of(closeLater(new FaultyPool(proxied, 1)).dataSource())
              .withIdleTimeout(Duration.ofSeconds(1));
      Outbox outbox = open();
      commit(outbox, "a");
      cluster.await(() -> outbox.status().relayed() == 1);

      proxy.silence();

      cluster.awaitAsserted(
          () ->
              assertThat(log.consumers())
                  .anyMatch(relay -> relay.problemKind() == ProblemKind.INSTANCE));
      proxy.forwardTo(server.port());
      proxy.dropConnections();
      commit(outbox, "b");
      cluster.await(() -> cluster.records("orders").size() == 2);
    }

    @Test
    void shouldRelayWithoutJitCompilation() throws SQLException {
      pool.hook =
          (call, physical) -> {
            if (call.startsWith("DELETE")) {
              Sql.update(physical, "INSERT INTO bills VALUES (current_setting('jit'))");
            }
          };

      commit(open(), "a");

      cluster.awaitAsserted(() -> assertThat(query("SELECT * FROM bills")).containsOnly("off"));
    }

    @Test
    void shouldForceSynchronousCommitOnlyForTransactionsThatAddMessages() throws SQLException {
      Sql.update(admin, "SET synchronous_commit = off");
      admin.setAutoCommit(false);

      open().add(admin, message("a"));

      assertThat(query("SHOW synchronous_commit")).containsExactly("local");
      admin.commit();
      assertThat(query("SHOW synchronous_commit")).containsExactly("off");
    }

    @ParameterizedTest
    @ValueSource(strings = {"database", "outbox/shop"})
    void shouldInsertNoMarkWhileThePrimaryKeyIsMissing(String missing) throws SQLException {
      Sql.update(admin, "ALTER TABLE raftlog_mark DROP CONSTRAINT raftlog_mark_pkey");
      Sql.update(admin, "DELETE FROM raftlog_mark WHERE name = ?", missing);
      Outbox outbox = open();
      commit(outbox, "a");

      awaitProblem(outbox, "raftlog_mark has no primary key");
      assertThat(query("SELECT name FROM raftlog_mark")).doesNotContain(missing);

      Sql.update(admin, "ALTER TABLE raftlog_mark ADD PRIMARY KEY (log, name)");
      assertRelayed("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"name = 'outbox/shop'", "TRUE"})
    void shouldRelayOnceAndBlockIfMarksAreDuplicatedDuringABatch(String duplicated)
        throws SQLException {
      Outbox outbox = open();
      commit(outbox, "a");
      assertRelayed("a");
      Sql.update(admin, "ALTER TABLE raftlog_mark DROP CONSTRAINT raftlog_mark_pkey");
      Connection restore = closeLater(DriverManager.getConnection(url));
      pool.hook =
          (sql, physical) -> {
            if (sql.contains("raftlog_mark SET mark")) {
              pool.hook = (call, connection) -> {};
              Sql.update(
                  restore,
                  "INSERT INTO raftlog_mark SELECT * FROM raftlog_mark WHERE " + duplicated);
            }
          };

      commit(outbox, "b");

      awaitProblem(outbox, "raftlog_mark has duplicate rows");
      assertThat(query("SELECT mark FROM raftlog_mark WHERE log = 'orders'"))
          .containsExactly("1", "1");
      Sql.update(
          admin,
          "DELETE FROM raftlog_mark a USING raftlog_mark b WHERE a.name = b.name AND a.ctid > b.ctid");
      assertRelayed("a", "b");
    }

    @Test
    void shouldEndTheRelaysLockWaitOnTheServerBeforeTheNetworkTimeout() throws SQLException {
      db = db.withIdleTimeout(Duration.ofMillis(500));
      Outbox outbox = open();
      commit(outbox, "a");
      assertRelayed("a");
      // A commit that waits for a synchronous standby keeps this lock in the same way.
      Connection holder = transaction();
      Sql.update(holder, "SELECT * FROM raftlog_mark FOR UPDATE");

      commit(outbox, "b");

      awaitProblem(outbox, "55P03");
      holder.commit();
      assertRelayed("a", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "public,"})
    void shouldAcceptExistingTablesWithoutThePrivilegeToCreateThem(String earlierSchemas)
        throws SQLException {
      String schema = admin.getSchema();
      Sql.update(
          admin,
          """
          REVOKE CREATE ON SCHEMA public FROM PUBLIC; CREATE ROLE %1$s;
          GRANT USAGE ON SCHEMA %1$s TO %1$s;
          GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA %1$s TO %1$s
          """
              .formatted(schema));
      String limited =
          "%s&currentSchema=%s%s&options=-c%%20role=%s"
              .formatted(server.url(), earlierSchemas, schema, schema);
      db = Database.of(closeLater(new FaultyPool(limited, 1)).dataSource());

      db.createTables();

      commit(open(), "a");
      assertRelayed("a");
      Sql.update(admin, "DROP TABLE raftlog_position");
      assertThatThrownBy(db::createTables).hasMessageContaining("permission denied");
    }
  }

  @Nested
  class LostCommits extends LostCommitsContract {
    @Override
    String createDatabase() throws SQLException {
      return newUrl();
    }

    @Override
    String createOtherDatabase() throws SQLException {
      return otherUrl(admin.getSchema());
    }
  }

  @Nested
  class Consumers extends ConsumerContract {
    @Override
    String createDatabase() throws SQLException {
      return newUrl();
    }

    @Override
    String createOtherDatabase() throws SQLException {
      return otherUrl(admin.getSchema());
    }

    @Test
    void shouldDeadLetterARecordThatFailsAtCommitOrSwallowsAnError() throws SQLException {
      Sql.update(admin, "ALTER TABLE bills ADD UNIQUE (item) DEFERRABLE INITIALLY DEFERRED");
      append("a", "a", "swallows", "b");

      db.consume(
          log,
          "billing",
          ONE_ATTEMPT,
          (connection, record) -> {
            bill(connection, record);
            if (text(record).equals("swallows")) {
              assertThatThrownBy(() -> Sql.update(connection, "SELECT 1 / 0"))
                  .isInstanceOf(SQLException.class);
            }
          });

      assertBilled("a", "b");
      assertThat(deadLetters()).containsExactly("a", "swallows");
    }

    @Test
    void shouldDeadLetterARecordThatAlwaysTimesOutEvenIfTheHandlerHidesTheCause() {
      append("idle", "slow", "a");
      db = db.withIdleTimeout(Duration.ofSeconds(1));

      db.consume(
          log,
          "billing",
          ONE_ATTEMPT.withMaxBatch(1),
          (connection, record) -> {
            if (text(record).equals("idle")) {
              // Block on this handler's own row lock, so that its transaction hits the idle
              // timeout.
              Sql.update(admin, "SELECT * FROM raftlog_position FOR UPDATE");
            }
            try {
              Sql.update(connection, "SELECT pg_sleep(?)", text(record).equals("slow") ? 60 : 0);
            } catch (SQLException e) {
              throw new IllegalStateException("an exception without its cause");
            }
            bill(connection, record);
          });

      assertBilled("a");
      assertThat(deadLetters()).containsExactly("idle", "slow");
    }

    @Test
    void shouldInsertNoOffsetWhileThePrimaryKeyIsMissing() throws SQLException {
      Sql.update(admin, "ALTER TABLE raftlog_position DROP CONSTRAINT raftlog_position_pkey");
      append("a");

      awaitBlocked(startBilling(ONE_ATTEMPT), "raftlog_position has no primary key");
      assertThat(query("SELECT name FROM raftlog_position")).isEmpty();

      Sql.update(admin, "ALTER TABLE raftlog_position ADD PRIMARY KEY (log, name, slices, slice)");
      assertBilled("a");
    }

    @Test
    void shouldBlockWhileOffsetRowsAreDuplicated() throws SQLException {
      ConsumerFeed feed = startBilling(ONE_ATTEMPT);
      append("a");
      assertBilled("a");
      Sql.update(admin, "ALTER TABLE raftlog_position DROP CONSTRAINT raftlog_position_pkey");
      Sql.update(admin, "INSERT INTO raftlog_position SELECT * FROM raftlog_position");

      append("b");

      awaitBlocked(feed, "has duplicate rows");
      Sql.update(
          admin,
          "DELETE FROM raftlog_position a USING raftlog_position b WHERE a.slice = b.slice AND a.ctid > b.ctid");
      assertBilled("a", "b");
    }

    @Test
    void shouldNotCountAnOutdatedPreparedStatementAsAnAttempt() throws SQLException {
      db = Database.of(closeLater(new FaultyPool(url + "&prepareThreshold=1", 1)).dataSource());
      db.consume(
          log,
          "billing",
          ONE_ATTEMPT,
          (connection, record) -> {
            Sql.query(connection, "SELECT * FROM bills", row -> row.getString(1));
            bill(connection, record);
          });
      append("a");
      assertBilled("a");

      Sql.update(admin, "ALTER TABLE bills ADD COLUMN price INTEGER");
      append("b");

      assertBilled("a", "b");
    }

    @Test
    void shouldWaitForASchemaThatAMigrationHasNotCreated() throws SQLException {
      String schema = "new_" + admin.getSchema();
      append("a");
      ConsumerFeed feed =
          db.consume(
              log,
              "billing",
              ONE_ATTEMPT,
              (connection, record) ->
                  Sql.update(connection, "INSERT INTO bills SELECT %s.item()".formatted(schema)));
      awaitPostponed(feed, "3F000");

      Sql.update(
          admin,
          "CREATE SCHEMA %1$s; CREATE FUNCTION %1$s.item() RETURNS text RETURN 'a'"
              .formatted(schema));

      assertBilled("a");
    }

    @ParameterizedTest
    @ValueSource(
        strings = {
          "statement_timeout=1s",
          "statement_timeout=1s lock_timeout=1min",
          "transaction_timeout=4s",
          "transaction_timeout=4s lock_timeout=10s"
        })
    void shouldNotCountAMigrationLockWaitAsAnAttempt(String settings) throws SQLException {
      assumeTrue(
          !settings.contains("transaction_timeout")
              || admin.getMetaData().getDatabaseMajorVersion() >= 17,
          "transaction_timeout needs PostgreSQL 17");
      String limited = url + "&options=--" + settings.replace(" ", "%20--");
      db = Database.of(closeLater(new FaultyPool(limited, 1)).dataSource());
      Connection migration = transaction();
      Sql.update(migration, "LOCK TABLE bills");
      append("a");
      awaitPostponed(startBilling(ONE_ATTEMPT), "55P03");

      migration.commit();

      assertBilled("a");
    }

    @Test
    void shouldNotCountAMigrationLockWaitAsAnAttemptOfASlowHandler() throws SQLException {
      Connection migration = transaction();
      Sql.update(migration, "LOCK TABLE bills");
      append("a");
      ConsumerFeed feed =
          db.consume(
              log,
              "billing",
              ONE_ATTEMPT.withHandlerTimeout(Duration.ofSeconds(3)),
              (connection, record) -> {
                Sql.update(connection, "SELECT pg_sleep(1.5)");
                bill(connection, record);
              });
      awaitPostponed(feed, "55P03");

      migration.commit();

      assertBilled("a");
    }

    @Test
    void shouldCommitDurablyAndKeepTheUsersLockTimeout() {
      String settings = url + "&options=-c%20synchronous_commit=off%20-c%20lock_timeout=7s";
      append("a");

      Database.of(closeLater(new FaultyPool(settings, 1)).dataSource())
          .consume(
              log,
              "billing",
              (connection, record) ->
                  Sql.update(
                      connection,
                      "INSERT INTO bills VALUES (current_setting('synchronous_commit')), (current_setting('lock_timeout'))"));

      assertBilled("local", "7s");
    }

    @Test
    void shouldRetryAfterAnIdleTransactionAndAfterASilentConnection() {
      append("a");
      AtomicInteger calls = new AtomicInteger();
      db = db.withIdleTimeout(Duration.ofMillis(300));
      // Turn the idle timeout off after the first delivery. A pause of this JVM could otherwise
      // cause a second idle timeout, which sends the record to the dead-letter log.
      pool.hook =
          (sql, physical) -> {
            if (calls.get() > 0 && (sql.contains("raftlog_position") || sql.contains("bills"))) {
              Sql.update(physical, "SET LOCAL idle_in_transaction_session_timeout = 0");
            }
          };

      db.consume(
          log,
          "billing",
          ONE_ATTEMPT,
          (connection, record) -> {
            bill(connection, record);
            int call = calls.incrementAndGet();
            if (call == 1) {
              Sql.update(
                  // blocks on this handler's lock
                  admin, "SELECT * FROM raftlog_position FOR UPDATE");
            } else if (call == 2) {
              Sql.update(connection, "SET LOCAL statement_timeout = 0; SELECT pg_sleep(1)");
            }
          });

      assertBilled("a");
      assertThat(calls).hasValueGreaterThanOrEqualTo(3);
    }
  }
}
