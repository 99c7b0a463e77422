package io.raftlog.internal.replica.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.format.message.Lineage;
import io.raftlog.internal.raft.TwoHistoriesException;
import io.raftlog.internal.raft.state.HardState;
import io.raftlog.internal.replica.port.FeatureLevels;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class LineageCheckTest {
  private final LineageCheck leader = new LineageCheck(Lineage.NONE);
  private final LineageCheck follower = new LineageCheck(Lineage.NONE);

  private static EntryHeader entry(long index, long term, long timestamp) {
    return new EntryHeader(
        EntryKind.NO_OP, EntryLayout.HEADER_BYTES, 0, index, term, 0, timestamp, 0);
  }

  private void applyOnBoth(EntryHeader entry) {
    leader.onApply(entry);
    follower.onApply(entry);
  }

  /** Lets the leader and the follower apply different first entries of term 2. */
  private void useTermTwice() {
    applyOnBoth(entry(1, 1, 100));
    leader.onApply(entry(2, 2, 200));
    follower.onApply(entry(2, 2, 201));
  }

  @Test
  void shouldStopInATermThatWasUsedTwice() {
    useTermTwice();

    assertThatThrownBy(() -> follower.onLeaderLineage(leader.own()))
        .isInstanceOf(TwoHistoriesException.class)
        .hasMessageContainingAll("term 2", "Keep this node's data", "raftlog export");
  }

  @Test
  void shouldStopWhenItReachesTheLeadersLaterTerm() {
    useTermTwice();
    applyOnBoth(entry(3, 3, 300));
    leader.onApply(entry(4, 9, 400));
    follower.onLeaderLineage(leader.own());

    assertThatThrownBy(() -> follower.onApply(entry(4, 9, 400)))
        .isInstanceOf(TwoHistoriesException.class);
  }

  @Test
  void shouldIgnoreTheEntriesThatARestartReplays() {
    applyOnBoth(entry(1, 1, 100));
    applyOnBoth(entry(2, 2, 200));
    LineageCheck restarted = new LineageCheck(follower.own());

    restarted.onApply(entry(1, 1, 100));
    restarted.onApply(entry(2, 2, 200));

    assertThat(restarted.own()).isEqualTo(leader.own());
  }

  @Test
  void shouldAdoptTheLeadersLineageAfterACheckpointThatSkipsTerms() {
    applyOnBoth(entry(1, 1, 100));
    leader.onApply(entry(2, 2, 200));
    follower.onCheckpointInstalled();
    applyOnBoth(entry(3, 3, 300));

    follower.onLeaderLineage(leader.own());

    assertThat(follower.own()).isEqualTo(leader.own());
  }

  /** The bytes also pin the checksum, which releases must compute alike. */
  @Test
  void shouldWriteAndReadTheGoldenBytesOfTheHardState() {
    leader.onApply(entry(3, 1, 100));
    leader.onApply(entry(5, 7, 200));
    var stored =
        new HardStateCodec.Stored(
            HardState.EMPTY.inTerm(7), 6, TimeSteps.NONE, FeatureLevels.STORED, 4, leader.own());

    ByteBuffer encoded = HardStateCodec.encode(stored);

    byte[] bytes = new byte[encoded.remaining()];
    encoded.get(bytes);
    GoldenBytes.assertGolden(
        "stored/hard_state_level_13",
        bytes,
        "Intact members of two releases would stop each other.");
    assertThat(HardStateCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(stored);
    ByteBuffer ofLevelOne = ByteBuffer.wrap(GoldenBytes.read("stored/hard_state_lineage"));
    assertThat(HardStateCodec.decode(ofLevelOne)).isEqualTo(stored);
  }
}
