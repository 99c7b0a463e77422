package io.raftlog.internal.consumer.delivery;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitScheduleTest {
  /** The default interval is 100 ms. The monotonic clock may be negative. */
  @ParameterizedTest
  @CsvSource({"1000, 1100", "1001, 1100", "1099, 1100", "-130, -100"})
  void shouldEndEveryIntervalAtTheSameTimesAndNeverLate(long committedMillis, long dueMillis) {
    // given
    long committedNanos = MILLISECONDS.toNanos(committedMillis);
    long dueNanos = MILLISECONDS.toNanos(dueMillis);
    List<Object> wakeUpDelays = new ArrayList<>();
    CommitSchedule schedule =
        new CommitSchedule(
            FakePorts.call(
                ConsumeOptions.DEFAULT,
                Map.of("execute", arguments -> wakeUpDelays.add(arguments[1]))),
            () -> {});

    // when
    schedule.committed(List.of(), committedNanos);

    // then
    assertThat(schedule.isDue(List.of(), dueNanos - 1)).isFalse();
    assertThat(schedule.isDue(List.of(), dueNanos)).isTrue();
    assertThat(wakeUpDelays).containsExactly(dueNanos - committedNanos);
  }
}
