package io.raftlog.internal.replica.log;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Retention;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.format.entry.TrimState;
import io.raftlog.internal.replica.port.FeatureLevels;
import io.raftlog.internal.replica.tables.EarlierFormations;
import io.raftlog.internal.replica.tables.EarlierFormations.End;
import io.raftlog.internal.replica.tables.Subscribed;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins the byte format of checkpoints to their documented layout. */
class CheckpointGoldenTest {
  @ParameterizedTest
  @ValueSource(longs = {Long.MAX_VALUE, 60})
  void shouldReadVersion3AndWriteItInsideVersion4(long maxBytes) {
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
    ByteBuffer wrapped = ByteBuffer.allocate(512).putInt(0).put((byte) 4).put((byte) 13);
    wrapped.put(bytes.position(Integer.BYTES)).flip().putInt(0, Checkpoint.crc(wrapped));
    assertThat(read.encode()).isEqualTo(wrapped);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReadAndWriteVersion4(boolean hasIndex) {
    ByteBuffer bytes = version4(13, hasIndex);

    Checkpoint read = Checkpoint.decode(bytes);

    assertThat(read.tables().usedLevel()).isEqualTo(13);
    assertThat(read.tables().positions().get(SubscriptionId.of("a")))
        .isEqualTo(new Subscribed(5, 6, 17, 16, new UUID(1, 2)));
    assertThat(read.tables().positions().get(SubscriptionId.of("b")))
        .isEqualTo(new Subscribed(7, 8, 18));
    assertThat(read.tables().trim()).isEqualTo(TrimState.NONE);
    assertThat(read.encode()).isEqualTo(version4(13, true));
  }

  @Test
  void shouldKeepALevelThatTheLastReleaseRejects() {
    ByteBuffer bytes = version4(17, true);

    assertThat(Checkpoint.decode(bytes).encode()).isEqualTo(bytes);
  }

  @Test
  void shouldReadAndWriteTheVersionBasesOfARestoredTable() {
    ByteBuffer bytes = ByteBuffer.allocate(512).putInt(0).put((byte) 4).put((byte) 16);
    bytes.put((byte) 5).putLong(9).putLong(20).putLong(1_000).putLong(2_000).putLong(0);
    bytes.put(new byte[41]); // no trim
    bytes.putLong(0).put((byte) 0).putInt(2).put(new byte[32]); // marks, not measured yet
    bytes.putLong(9).putLong(20).putLong(0).putLong(2_000);
    bytes.put((byte) 0); // time steps
    bytes.putInt(2).putLong(12).putLong(700_000).putLong(20).putLong(-1); // a base, a pending base
    bytes.putInt(0); // positions, and so no stores
    bytes.put((byte) 1).putInt(100).putLong(5_000).putLong(2_000).putInt(0); // producers
    bytes.flip().putInt(0, Checkpoint.crc(bytes));

    Checkpoint read = Checkpoint.decode(bytes);

    assertThat(read.tables().usedLevel()).isEqualTo(16);
    assertThat(read.tables().versionBases().versionAt(11)).isEqualTo(12);
    assertThat(read.tables().versionBases().versionAt(12)).isEqualTo(700_013);
    assertThat(read.encode()).isEqualTo(bytes);
  }

  @Test
  void shouldReadAndWriteTheEndsOfEarlierFormations() {
    ByteBuffer bytes = ByteBuffer.allocate(512).putInt(0).put((byte) 4).put((byte) 18);
    bytes.put((byte) 3).putLong(9).putLong(20).putLong(1_000).putLong(2_000).putLong(0);
    bytes.put(new byte[41]); // no trim
    bytes.putLong(0).put((byte) 0).putInt(2).put(new byte[32]); // marks, not measured yet
    bytes.putLong(9).putLong(20).putLong(0).putLong(2_000);
    bytes.put((byte) 0).putInt(2); // time steps, and the number of positions
    bytes.put((byte) 47).put((byte) 0xff);
    bytes.put("formation:00000000-0000-0001-0000-000000000002".getBytes(US_ASCII));
    bytes.putLong(4).putLong(12).putLong(Long.MAX_VALUE);
    bytes.put((byte) 57).put((byte) 0xff);
    bytes.put("formation:00000000-0000-0003-0000-000000000004:unchanged".getBytes(US_ASCII));
    bytes.putLong(9).putLong(20).putLong(Long.MAX_VALUE);
    bytes.put(new byte[2]); // no stores
    bytes.put((byte) 1).putInt(100).putLong(5_000).putLong(2_000).putInt(0); // producers
    bytes.flip().putInt(0, Checkpoint.crc(bytes));

    Checkpoint read = Checkpoint.decode(bytes);

    EarlierFormations formations = read.tables().positions().earlierFormations();
    assertThat(formations.endOf(new UUID(1, 2))).contains(new End(12, false));
    assertThat(formations.endOf(new UUID(3, 4))).contains(new End(20, true));
    read.tables().positions().ids().forEach(read.tables().positions()::drop);
    read.tables().addEarlierFormation(new UUID(1, 2), new End(12, false), 4);
    read.tables().addEarlierFormation(new UUID(3, 4), new End(20, true), 9);
    assertThat(read.encode()).isEqualTo(bytes);
  }

  @Test
  void shouldCountAllTablesInTheBoundOfTheSize() {
    ByteBuffer bytes = version4(13, true);

    assertThat(Checkpoint.decode(bytes).encoder().maxBytes()).isEqualTo(bytes.limit());
  }

  @Test
  void shouldRejectALevelThatThisVersionDoesNotKnow() {
    assertThatThrownBy(() -> Checkpoint.decode(version4(FeatureLevels.OWN + 1, true)))
        .isInstanceOf(UnknownLevelException.class);
  }

  private static ByteBuffer version4(int level, boolean hasIndex) {
    ByteBuffer bytes = ByteBuffer.allocate(512).putInt(0).put((byte) 4).put((byte) level);
    bytes
        .put((byte) (hasIndex ? 3 : 2))
        .putLong(9)
        .putLong(20)
        .putLong(1_000)
        .putLong(2_000)
        .putLong(0);
    if (hasIndex) {
      bytes.put(new byte[41]); // no trim
      bytes.putLong(0).put((byte) 0).putInt(2).put(new byte[32]); // marks, not measured yet
      bytes.putLong(9).putLong(20).putLong(0).putLong(2_000);
      bytes.put((byte) 0); // time steps
    }
    bytes.putInt(2); // positions
    bytes.put((byte) 1).put((byte) 'a').putLong(5).putLong(6).putLong(17);
    bytes.put((byte) 1).put((byte) 'b').putLong(7).putLong(8).putLong(18);
    bytes.put((byte) 3).putLong(16).putLong(1).putLong(2).put((byte) 0); // stores
    bytes.put((byte) 1).putInt(100).putLong(5_000).putLong(2_000).putInt(0); // producers
    return bytes.flip().putInt(0, Checkpoint.crc(bytes));
  }
}
