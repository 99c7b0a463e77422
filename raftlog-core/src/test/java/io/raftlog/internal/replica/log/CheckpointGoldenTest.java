package io.raftlog.internal.replica.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Retention;
import io.raftlog.internal.format.entry.TrimState;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the checkpoint of a trimmed log to its documented layout. */
class CheckpointGoldenTest {
  @ParameterizedTest
  @ValueSource(longs = {Long.MAX_VALUE, 60})
  void shouldReadAndWriteVersion3(long maxBytes) {
    ByteBuffer bytes = ByteBuffer.allocate(512).putInt(0).put((byte) 3);
    bytes.putLong(9).putLong(20).putLong(1_000).putLong(2_000).putLong(0); // no membership
    bytes.putLong(11).putLong(1).put((byte) 1); // trim
    if (maxBytes < Long.MAX_VALUE) {
      bytes.putLong(-61);
    }
    bytes.putLong(30).putLong(40).putLong(50);
    bytes.putLong(2).put((byte) 1).putInt(2); // marks
    bytes.putLong(4).putLong(10).putLong(400).putLong(500);
    bytes.putLong(9).putLong(20).putLong(900).putLong(2_000);
    bytes.put((byte) 1).putLong(15); // time steps
    bytes.putInt(0); // positions
    bytes.put((byte) 1).putInt(100).putLong(5_000).putLong(2_000).putInt(0); // producers
    bytes.flip().putInt(0, Checkpoint.crc(bytes));

    Checkpoint read = Checkpoint.decode(bytes);

    assertThat(read.tables().trim())
        .isEqualTo(new TrimState(11, 1, new Retention(Duration.ofNanos(30), 40, 50, maxBytes)));
    assertThat(read.marks().base()).isEqualTo(new Mark(4, 10, 400, 500));
    assertThat(read.marks().baseTerm()).isEqualTo(2);
    assertThat(read.timeSteps().offsets()).containsExactly(15L);
    assertThat(read.encode()).isEqualTo(bytes);
  }
}
