package io.raftlog.internal.replica.port;

import static io.raftlog.internal.replica.port.FeatureLevels.ASSUMED_BY_LAST_RELEASE;
import static io.raftlog.internal.replica.port.FeatureLevels.LAST_RELEASE;
import static io.raftlog.internal.replica.port.FeatureLevels.OWN;
import static io.raftlog.internal.replica.port.FeatureLevels.STORED;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.format.message.TimeoutNow;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LevelGateTest {
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final RaftMessage APPEND =
      new AppendRequest(1, 1, 0, 0, 0, false, 0, false, List.of());
  private static final RaftMessage OTHER = new TimeoutNow(1);

  private int usedLevel = STORED;
  private final LevelGate gate = new LevelGate(() -> usedLevel);

  @BeforeEach
  void setPeers() {
    gate.setPeers(List.of(B, C));
  }

  @Test
  void shouldWaitForSilentPeersAndPeersOfTheLastRelease() {
    assertThat(gate.waitsFor(OWN)).containsExactly(B, C);

    gate.received(envelope(B, OTHER, OWN));
    gate.received(envelope(C, OTHER, LAST_RELEASE));
    assertThat(gate.waitsFor(OWN)).containsExactly(C);

    gate.received(envelope(C, OTHER, OWN));
    assertThat(gate.waitsFor(OWN)).isEmpty();
  }

  @Test
  void shouldNotWaitForALevelOfTheLastReleaseOrALevelInUse() {
    assertThat(gate.waitsFor(STORED)).isEmpty();
    assertThat(gate.waitsFor(LAST_RELEASE)).isEmpty();

    usedLevel = OWN;

    assertThat(gate.waitsFor(OWN)).isEmpty();
  }

  @Test
  void shouldCloseAfterARollbackOrForANewMember() {
    NodeId added = new NodeId("d");
    gate.received(envelope(B, APPEND, OWN));

    gate.received(envelope(C, OTHER, LAST_RELEASE));
    gate.setPeers(List.of(B, C, added));
    assertThat(gate.waitsFor(OWN)).containsExactly(C, added);

    gate.setPeers(List.of(B));
    assertThat(gate.waitsFor(OWN)).isEmpty();
  }

  @Test
  void shouldLearnTheLowestLevelFromAppendRequests() {
    gate.received(envelope(B, APPEND, OWN));
    assertThat(gate.waitsFor(OWN)).isEmpty();

    gate.received(envelope(B, APPEND, LAST_RELEASE));
    assertThat(gate.waitsFor(OWN)).containsExactly(B, C);
  }

  @Test
  void shouldHoldBackTheLastReleasesLevelOnlyWhileTheLeaderAssumesALowerLevel() {
    gate.received(envelope(B, APPEND, ASSUMED_BY_LAST_RELEASE));
    assertThat(gate.waitsFor(LAST_RELEASE)).containsExactly(B, C);
    assertThat(gate.waitsFor(ASSUMED_BY_LAST_RELEASE)).isEmpty();

    gate.received(envelope(B, APPEND, LAST_RELEASE));
    assertThat(gate.waitsFor(LAST_RELEASE)).isEmpty();
  }

  @Test
  void shouldForgetTheAssumedLevelAsTheNextLeader() {
    gate.received(envelope(B, APPEND, ASSUMED_BY_LAST_RELEASE));

    assertThat(gate.stamp(envelope(B, APPEND, 0)).featureLevel()).isEqualTo(LAST_RELEASE);
    assertThat(gate.waitsFor(LAST_RELEASE)).isEmpty();
  }

  @Test
  void shouldStampOnlyAppendRequestsWithTheLowestLevel() {
    assertThat(gate.stamp(envelope(B, OTHER, 0)).featureLevel()).isEqualTo(OWN);
    assertThat(gate.stamp(envelope(B, APPEND, 0)).featureLevel()).isEqualTo(LAST_RELEASE);

    gate.received(envelope(B, OTHER, OWN));
    gate.received(envelope(C, OTHER, OWN));

    assertThat(gate.stamp(envelope(B, APPEND, 0)).featureLevel()).isEqualTo(OWN);
  }

  private static Envelope envelope(NodeId from, RaftMessage message, int level) {
    return new Envelope(
            from,
            new NodeId("a"),
            Envelope.UNBOOTSTRAPPED,
            Envelope.NO_INCARNATION,
            Envelope.NO_INCARNATION,
            message)
        .with(message, level);
  }
}
