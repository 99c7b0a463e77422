package io.raftlog.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.spring.internal.transactions.DatabaseProbe.Access;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;

/** Tests what {@code raftlog.listener.database-is-writable} changes at startup. */
class DatabaseProbeTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final StaticListableBeanFactory beans = new StaticListableBeanFactory();

  @ParameterizedTest
  @CsvSource({", READ", "true, WRITE", "false, NONE"})
  void shouldExpectTheDeclaredAccessBeforeTheFirstProbe(Boolean isWritable, Access expected) {
    assertThat(new DatabaseProbe(beans, isWritable).expectedAccess()).isEqualTo(expected);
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
