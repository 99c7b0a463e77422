package io.raftlog.internal.replica.trim;

import static io.raftlog.internal.replica.trim.HeldLog.MAX_STALL_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldLogTest {
  @Test
  void shouldHoldUntilTheReaderStalls() {
    HeldLog log = new HeldLog(null, ByteBuffer.allocate(0), 0, 7, List.of());
    assertThat(log.deletableIndex(0)).isZero();

    log.read(8, 0);

    assertThat(log.deletableIndex(MAX_STALL_NANOS)).isEqualTo(7);
    assertThat(log.deletableIndex(2 * MAX_STALL_NANOS - 1)).isEqualTo(7);
    assertThat(log.deletableIndex(2 * MAX_STALL_NANOS)).isEqualTo(Long.MAX_VALUE);
  }
}
