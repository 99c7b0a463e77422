package io.raftlog.internal.consumer.failures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SuspectCallsTest {
  private static final long LATER = TimeUnit.SECONDS.toNanos(5);

  private final SuspectCalls calls = new SuspectCalls();

  @Test
  void shouldHandleASuspectRecordInIsolation() {
    assertThat(calls.tryBegin("ordinary", false, 0)).isTrue();
    assertThat(calls.tryBegin("crashed", true, 0)).isFalse();
    assertThat(calls.mustYield(0)).isTrue();

    calls.end("ordinary");
    assertThat(calls.tryBegin("ordinary", false, 0)).isFalse();
    assertThat(calls.tryBegin("also crashed", true, 0)).isFalse();
    assertThat(calls.tryBegin("crashed", true, 0)).isTrue();

    calls.end("crashed");
    assertThat(calls.tryBegin("ordinary", false, 0)).isTrue();
  }

  @Test
  void shouldWaitOnlyBrieflyForASlowCall() {
    assertThat(calls.tryBegin("slow", false, 0)).isTrue();
    assertThat(calls.tryBegin("crashed", true, LATER)).isTrue();
    assertThat(calls.tryBegin("ordinary", false, 2 * LATER)).isTrue();
    assertThat(calls.tryBegin("also crashed", true, 4 * LATER)).isFalse();
  }
}
