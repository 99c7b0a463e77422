package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how often an idle outbox relay polls the database. */
class RelayTest {
  @ParameterizedTest
  @CsvSource({"100, 1, 100", "100, 30, 600", "100, 30000, 10000", "60000, 30000, 60000"})
  void shouldPollLessOftenAfterASlowPoll(long intervalMillis, long pollMillis, long delayMillis) {
    assertThat(Relay.pollDelay(Duration.ofMillis(intervalMillis), Duration.ofMillis(pollMillis)))
        .hasMillis(delayMillis);
  }
}
