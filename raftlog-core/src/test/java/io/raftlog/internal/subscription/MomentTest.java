package io.raftlog.internal.subscription;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the conversion of a call's time to the leader's clock. */
class MomentTest {
  /** The leader is asked 1,000 ms after the call, and its response, 51,004, arrives 10 ms later. */
  @ParameterizedTest
  @CsvSource({
    "50000, 50000",
    "49994, 49994",
    "50004, 50004",
    "50005, 49994",
    "49993, 49994",
    "20000, 49994",
    "80000, 49994"
  })
  void shouldTrustTheCallersClockOnlyWithinTheRoundTrip(long wallMillis, long expected) {
    Offsets.Moment call = new Offsets.Moment(wallMillis, 0, () -> MILLISECONDS.toNanos(1_010), 0);

    assertThat(call.byLeadersClock(51_004, MILLISECONDS.toNanos(1_000))).isEqualTo(expected);
  }
}
