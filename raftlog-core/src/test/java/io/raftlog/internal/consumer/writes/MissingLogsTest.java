package io.raftlog.internal.consumer.writes;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.NoLeaderException;
import io.raftlog.internal.consumer.delivery.FakePorts;
import io.raftlog.internal.replica.port.LogDroppedException;
import io.raftlog.internal.support.UnknownLogException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class MissingLogsTest {
  private final Set<Object> existing = new HashSet<>();
  private long nowNanos;
  private final MissingLogs logs =
      new MissingLogs(
          FakePorts.call(
              ConsumeOptions.DEFAULT,
              Map.of("nowNanos", none -> nowNanos, "hasLog", name -> existing.contains(name[0]))));

  private boolean failsLookup(String logId) {
    return logs.isLongMissing(new CompletionException(new UnknownLogException(logId, "")), null);
  }

  private void pass(int seconds) {
    nowNanos += SECONDS.toNanos(seconds);
    logs.forgetCreated();
  }

  @Test
  void shouldWaitThirtySecondsForEachLog() {
    assertThat(failsLookup("first")).isFalse();
    pass(29);
    assertThat(failsLookup("first")).isFalse();
    pass(1);

    assertThat(failsLookup("first")).isTrue();
    assertThat(failsLookup("second")).isFalse();
  }

  @Test
  void shouldWaitAgainForALogThatHasExistedInTheMeantime() {
    assertThat(failsLookup("tenant")).isFalse();
    existing.add("tenant");
    pass(30);
    existing.clear();

    assertThat(failsLookup("tenant")).isFalse();
  }

  @Test
  void shouldBlameTheProducerOfADeletedLogOnlyIfTheLogExistsAgain() {
    Throwable dropped = new IllegalStateException(new LogDroppedException("it was deleted"));
    assertThat(logs.isLongMissing(dropped, "tenant")).isFalse();
    pass(30);

    assertThat(logs.isLongMissing(dropped, "tenant")).isTrue();
    existing.add("tenant");
    assertThat(logs.isLongMissing(dropped, "tenant")).isFalse();
  }

  @Test
  void shouldIgnoreAnOutage() {
    assertThat(logs.isLongMissing(new NoLeaderException("down"), "tenant")).isFalse();
    pass(30);

    assertThat(logs.isLongMissing(new NoLeaderException("down"), "tenant")).isFalse();
  }

  @Test
  void shouldForgetTheOldestLogAtItsLimit() {
    for (int log = 0; log <= MissingLogs.MAX_LOGS; log++) {
      assertThat(failsLookup("tenant-" + log)).isFalse();
      pass(30);
    }

    assertThat(failsLookup("tenant-1")).isTrue();
    assertThat(failsLookup("tenant-0")).isFalse();
  }
}
