package io.raftlog.trials.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.examples.broker.proto.Message;
import io.raftlog.trials.broker.Receiver.Promise;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the broker test's own delivery checks and load schedule. */
@Tag("long")
@Tag("full")
class ChecksTest {
  private static String check(Promise promise, long... offsets) {
    Receiver receiver = new Receiver("r", promise);
    receiver.add(
        LongStream.of(offsets)
            .mapToObj(
                offset -> Message.newBuilder().setOffset(offset).setText("m" + offset).build())
            .toList());
    return receiver.check(Map.of(0L, "m0", 1L, "m1"));
  }

  @Test
  void shouldFindEachAnomaly() {
    assertThatThrownBy(() -> check(Promise.AT_LEAST_ONCE, 0)).hasMessageContaining("lost");
    assertThatThrownBy(() -> check(Promise.AT_LEAST_ONCE, 0, 1, 2))
        .hasMessageContaining("not confirmed");
    assertThatThrownBy(() -> check(Promise.AT_LEAST_ONCE_IN_ORDER, 1, 0))
        .hasMessageContaining("order");
    assertThatThrownBy(() -> check(Promise.ONCE_IN_ORDER, 0, 0, 1)).hasMessageContaining("twice");
    assertThat(check(Promise.AT_LEAST_ONCE, 1, 0, 1)).contains("1 delivered again");
  }

  @Test
  void shouldRampTheRateLinearly() {
    assertThat(LoadRamp.Stage.parse("10s:100").due(0, 5_000)).isEqualTo(125);
    assertThat(LoadRamp.Stage.parse("10s:0").due(100, 10_000)).isEqualTo(500);
  }
}
