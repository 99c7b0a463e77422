package io.raftlog.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.spring.LogLines;
import io.raftlog.spring.internal.transactions.DatabaseProbe.Access;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Tests what {@code raftlog.listener.database-is-writable} changes at startup. */
class DatabaseProbeTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final StaticListableBeanFactory beans = new StaticListableBeanFactory();

  @ParameterizedTest
  @CsvSource({", 1", "true, 0", "false, 0"})
  void shouldWarnOnceOfAnUnreachableDatabaseIfThePropertyIsUnset(Boolean isWritable, int warnings) {
    String reason = UUID.randomUUID().toString();
    beans.addBean(
        "source",
        new DelegatingDataSource() {
          @Override
          public Connection getConnection() throws SQLException {
            throw new SQLException(reason, "08001");
          }
        });
    DatabaseProbe probe = new DatabaseProbe(beans, isWritable);
    try (LogLines lines = new LogLines()) {
      probe.start();

      await().atMost(LIMIT).until(() -> probe.request() > 3);

      assertThat(lines.warnings())
          .filteredOn(line -> line.contains(reason))
          .hasSize(warnings)
          .allMatch(line -> line.contains("raftlog.listener.database-is-writable"));
    } finally {
      probe.stop();
    }
  }

  @Test
  void shouldFindNoOutageWithoutADataSourceEvenIfThePropertyIsTrue() {
    DatabaseProbe probe = new DatabaseProbe(beans, true);

    probe.start();

    await()
        .atMost(LIMIT)
        .until(() -> probe.findOutage(probe.request(), Access.WRITE, Duration.ZERO).isEmpty());
  }
}
