package io.raftlog.internal.consumer.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.delivery.FakePorts;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.replica.tables.PositionTable;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyLimitTest {
  private int maxKeys = KeyProgress.MAX_KEYS;
  private final ConsumeCall call =
      FakePorts.call(
          ConsumeOptions.DEFAULT,
          Map.of("maxWaitingKeys", none -> maxKeys, "positions", none -> new PositionTable()));
  private final KeyLimit first = new KeyLimit(call, call.group().slice(0, 2));
  private final KeyLimit second = new KeyLimit(call, call.group().slice(1, 2));

  @Test
  void shouldLetOneSliceHaveAllKeysOfTheLog() {
    assertThat(first.update(99_999)).isNull();
    assertThat(first.update(100_000)).contains("limit of 100000 waiting keys");
  }

  @Test
  void shouldStopAt32KeysUntilAllMembersHaveLevel17() {
    maxKeys = KeyProgress.FEW_KEYS;
    assertThat(first.update(31)).isNull();
    assertThat(first.update(32)).contains("feature level 17");

    maxKeys = KeyProgress.MAX_KEYS;

    assertThat(first.update(32)).isNull();
  }

  @Test
  void shouldShareTheHeapUntilASliceIsReleased() {
    assertThat(first.update(60_000)).isNull();
    assertThat(second.update(60_000)).contains("heap");

    first.close();

    assertThat(second.update(60_000)).isNull();
  }
}
