package io.raftlog.internal.replica.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.core.state.HardState;
import io.raftlog.internal.replica.port.FeatureLevels;
import io.raftlog.internal.replica.port.ReachedLevel;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReachedLevelTest {
  /** The id is the standard check input of CRC32C. */
  private static final NodeId PEER = new NodeId("123456789");

  private static final ReachedLevel EIGHT = ReachedLevel.of(8, List.of(PEER));

  private final FeatureLevels levels = new FeatureLevels();

  @Test
  void shouldStoreTheLevelAfterTheFieldsThatOlderBuildsRead() {
    var stored = new HardStateCodec.Stored(HardState.EMPTY, 0, TimeSteps.NONE, EIGHT);

    ByteBuffer bytes = HardStateCodec.encode(stored);

    byte[] afterChecksum = new byte[bytes.remaining() - 4];
    bytes.get(4, afterChecksum);
    assertThat(HexFormat.of().formatHex(afterChecksum))
        .isEqualTo("01" + "00".repeat(34) + "0801e3069283");
    assertThat(HardStateCodec.decode(bytes)).isEqualTo(stored);
  }

  @Test
  void shouldStoreTheUsedLevelLast() {
    var stored =
        new HardStateCodec.Stored(HardState.EMPTY, 0, TimeSteps.NONE, ReachedLevel.NONE, 10);

    ByteBuffer bytes = HardStateCodec.encode(stored);

    byte[] afterChecksum = new byte[bytes.remaining() - 4];
    bytes.get(4, afterChecksum);
    assertThat(HexFormat.of().formatHex(afterChecksum))
        .isEqualTo("01" + "00".repeat(34) + "01000a");
    assertThat(HardStateCodec.decode(bytes)).isEqualTo(stored);
  }

  @Test
  void shouldNotAssumeTheLevelOfANewMember() {
    NodeId added = new NodeId("added");
    levels.setPeers(List.of(PEER, added), true);

    levels.assume(List.of(EIGHT));

    assertThat(levels.below(8)).containsExactly(added);
    assertThat(levels.reached()).isEqualTo(ReachedLevel.NONE);
  }

  @Test
  void shouldInheritTheLowestLevelThatOtherLogsKnow() {
    levels.setPeers(List.of(PEER), true);

    levels.assume(List.of(ReachedLevel.of(9, List.of(PEER)), EIGHT, ReachedLevel.NONE));

    assertThat(levels.common()).isEqualTo(8);
  }
}
