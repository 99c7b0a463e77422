package io.raftlog.internal.replica.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.replica.Configs;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the warnings about clock skew between nodes. */
class TimestampsTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long HOUR = TimeUnit.HOURS.toMillis(1);

  private final ReplicaLogger log = new ReplicaLogger(Configs.of(1, 3, 10, 0), 0);
  private final PrintStream before = System.err;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  @BeforeEach
  void capture() {
    System.setErr(new PrintStream(bytes, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void restore() {
    System.setErr(before);
  }

  private List<String> lines() {
    return bytes
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.contains("IsAheadBy="))
        .toList();
  }

  @Test
  void shouldLogImmediatelyWhichLeadersClockIsAheadAndByHowMuch() {
    Timestamps timestamps = new Timestamps(() -> NOW, log, NOW);

    timestamps.received(Configs.node(2), NOW + 10_000, 0);
    assertThat(lines()).isEmpty();

    timestamps.received(Configs.node(2), NOW + HOUR, 0);
    assertThat(lines())
        .singleElement()
        .matches(line -> line.contains("node=n1 log=log leader=n2 leaderIsAheadBy=PT1H:"));
  }

  @Test
  void shouldLogAsALeaderThatTheLastEntryIsAhead() {
    Timestamps timestamps = new Timestamps(() -> NOW, log, NOW + 2 * HOUR);

    assertThat(timestamps.next(0)).isEqualTo(NOW);
    assertThat(lines())
        .singleElement()
        .matches(line -> line.contains("node=n1 log=log lastEntryIsAheadBy=PT2H:"));
  }

  @Test
  void shouldRateLimitTheClockSkewWarning() {
    Timestamps timestamps = new Timestamps(() -> NOW, log, NOW);

    for (long second = 0; second < 3_600; second++) {
      timestamps.received(Configs.node(2), NOW + HOUR, TimeUnit.SECONDS.toNanos(second));
    }

    assertThat(lines()).hasSize(6);
  }
}
