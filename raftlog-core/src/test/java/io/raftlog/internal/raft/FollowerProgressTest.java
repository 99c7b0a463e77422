package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.raft.FollowerProgress.Mode;
import io.raftlog.internal.raft.state.CoreConfig;
import io.raftlog.internal.raft.state.InvariantViolation;
import io.raftlog.internal.raft.state.MemberPlan;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

final class FollowerProgressTest {
  private static final UUID FIRST = new UUID(0, 1);
  private static final UUID SECOND = new UUID(0, 2);

  /** The first index that the leader keeps in memory. */
  private static final long TAIL = 100;

  private static final int MAX_BYTES = 1 << 20;

  /** The request id of the probe. */
  private static final long PROBE = 7;

  private static final CoreConfig CONFIG =
      new CoreConfig(
          new NodeId("n1"),
          FIRST,
          MemberPlan.configured(List.of()),
          500,
          100,
          50,
          1_000,
          3,
          9_999,
          new LogSettings(1, 1),
          false);

  private final FollowerProgress progress =
      new FollowerProgress(new Member(new NodeId("n2"), FIRST), 201, 0, 0);

  @Test
  void shouldProbeFromTheEndOfTheLogFirst() {
    assertThat(progress.mode()).isEqualTo(Mode.PROBE);
    assertThat(progress.nextIndex()).isEqualTo(201);
    assertThat(progress.matchIndex()).isZero();
  }

  private int probe(long nowNanos) {
    return progress.beginProbe(MAX_BYTES, PROBE, nowNanos);
  }

  @Test
  void shouldReplicateWhenTheMatchIndexIsInMemory() {
    progress.matched(200, PROBE, TAIL);

    assertThat(progress.mode()).isEqualTo(Mode.REPLICATE);
    assertThat(progress.nextIndex()).isEqualTo(201);
  }

  @Test
  void shouldKeepProbingWhenTheMatchIndexIsOnlyOnDisk() {
    progress.probeFrom(50);
    probe(0);

    progress.matched(70, PROBE, TAIL);

    assertThat(progress.mode()).isEqualTo(Mode.PROBE);
    assertThat(progress.nextIndex()).isEqualTo(71);
    assertThat(progress.awaitsProbe(1, 500)).isFalse();
  }

  @Test
  @DisplayName("a match before the probe's entries does not acknowledge the probe")
  void shouldWaitForTheProbesEntriesWhenOnlyTheEntryBeforeIsAcknowledged() {
    progress.probeFrom(50);
    probe(0);

    progress.matched(49, PROBE, TAIL);
    assertThat(progress.awaitsProbe(1, 500)).isTrue();

    progress.matched(60, PROBE, TAIL);
    assertThat(progress.awaitsProbe(1, 500)).isFalse();
  }

  @Test
  @DisplayName("responses to earlier pipelined requests do not acknowledge the probe")
  void shouldWaitForTheProbesEntriesWhenRequestsFromBeforeAreAnswered() {
    progress.probeFrom(50);
    probe(0);

    progress.matched(52, PROBE - 1, TAIL);
    assertThat(progress.awaitsProbe(1, 500)).isTrue();
    assertThat(progress.nextIndex()).isEqualTo(53);

    progress.matched(52, PROBE, TAIL); // the probe carried no entries beyond the earlier requests
    assertThat(progress.awaitsProbe(1, 500)).isFalse();
  }

  @Test
  @DisplayName("a heartbeat that overtook the probe says nothing of where the probe begins")
  void shouldKeepProbingWhenTheLogsAgreeOnlyUpToAnEarlierIndex() {
    probe(0);
    progress.recordProbeEntries(205, 400);

    progress.matched(150, PROBE, TAIL);

    assertThat(progress.mode()).isEqualTo(Mode.PROBE);
    assertThat(progress.nextIndex()).isEqualTo(201);
    assertThat(progress.awaitsProbe(1, 500)).isTrue();
  }

  @Test
  @DisplayName("on a slow link a probe is not followed by ever more copies of itself")
  void shouldBackOffAndShrinkProbesForAResponsiveFollower() {
    assertThat(probe(0)).isEqualTo(MAX_BYTES);
    progress.onResponse(PROBE, false, 100);
    assertThat(probe(500)).isEqualTo(MAX_BYTES / 4);
    assertThat(progress.awaitsProbe(1_499, 500)).isTrue();
    assertThat(progress.awaitsProbe(1_500, 500)).isFalse();

    progress.onResponse(PROBE, false, 600);
    assertThat(probe(1_500)).isEqualTo(MAX_BYTES / 16);
    assertThat(progress.awaitsProbe(3_499, 500)).isTrue();
    assertThat(progress.awaitsProbe(3_500, 500)).isFalse();
  }

  @Test
  void shouldSendMoreAgainWhenProbesAreAnsweredAtTheFirstTry() {
    progress.probeFrom(50);
    probe(0);
    progress.onResponse(PROBE, false, 100);
    probe(500);
    progress.matched(50, PROBE, TAIL);
    assertThat(probe(600)).isEqualTo(MAX_BYTES / 4);

    progress.matched(51, PROBE, TAIL);

    assertThat(probe(700)).isEqualTo(MAX_BYTES);
  }

  @Test
  void shouldNotBackOffForASilentFollower() {
    probe(0);
    assertThat(probe(500)).isEqualTo(MAX_BYTES);

    assertThat(progress.awaitsProbe(1_000, 500)).isFalse();
  }

  @Test
  void shouldNotWaitForAProbeForever() {
    probe(10);

    assertThat(progress.awaitsProbe(509, 500)).isTrue();
    assertThat(progress.awaitsProbe(510, 500)).isFalse();
  }

  @Test
  void shouldCountTheProbeAsInFlightWhenPipeliningBegins() {
    probe(0);
    progress.recordProbeEntries(205, 400);

    progress.matched(200, PROBE, TAIL);

    assertThat(progress.mode()).isEqualTo(Mode.REPLICATE);
    assertThat(progress.nextIndex()).isEqualTo(206);
    assertThat(progress.hasEntriesInFlight()).isTrue();
    progress.matched(205, PROBE, TAIL);
    assertThat(progress.hasEntriesInFlight()).isFalse();
  }

  @Test
  void shouldBoundRequestsInFlight() {
    progress.matched(200, PROBE, TAIL);
    for (int i = 1; i <= 3; i++) {
      assertThat(progress.hasWindow(CONFIG)).isTrue();
      progress.sent(200 + i, 10, 0);
    }
    assertThat(progress.hasWindow(CONFIG)).isFalse();

    progress.matched(201, PROBE, TAIL);
    assertThat(progress.hasWindow(CONFIG)).isTrue();
  }

  @Test
  void shouldBoundBytesInFlight() {
    progress.matched(200, PROBE, TAIL);
    progress.sent(201, 600, 0);
    assertThat(progress.hasWindow(CONFIG)).isTrue();
    progress.sent(202, 600, 0);
    assertThat(progress.hasWindow(CONFIG)).isFalse();

    progress.matched(201, PROBE, TAIL);
    assertThat(progress.hasWindow(CONFIG)).isTrue();
  }

  @Test
  void shouldForgetWhatIsInFlightWhenItProbesAgain() {
    progress.matched(200, PROBE, TAIL);
    progress.sent(210, 5_000, 0);

    progress.probeFrom(150);

    assertThat(progress.nextIndex()).as("never before the match").isEqualTo(201);
    assertThat(progress.hasWindow(CONFIG)).isTrue();
    assertThat(progress.hasEntriesInFlight()).isFalse();
  }

  @Test
  void shouldNotRegressWhenOldAcknowledgementsArriveLate() {
    progress.matched(200, PROBE, TAIL);
    progress.sent(205, 10, 0);
    progress.matched(205, PROBE, TAIL);

    progress.matched(203, PROBE, TAIL);

    assertThat(progress.matchIndex()).isEqualTo(205);
    assertThat(progress.nextIndex()).isEqualTo(206);
  }

  @Test
  void shouldDetectANextIndexBeyondTheLog() {
    progress.probeFrom(302);

    assertViolation("nextIndex is beyond the log");
  }

  @Test
  void shouldDetectACommitIndexThatWasSentEarly() {
    progress.onRequestSent(PROBE, 251, 0);

    assertViolation("the sent commit index");
  }

  @Test
  void shouldDetectAProbeWhilePipelining() {
    progress.matched(200, PROBE, TAIL);
    probe(0);

    assertViolation("a probe is outstanding");
  }

  @Test
  void shouldDetectPipeliningWhileProbing() {
    progress.sent(201, 10, 0);

    assertViolation("requests are pipelined");
  }

  @Test
  void shouldDetectAStreamedReadWhileProbing() {
    assertThat(progress.tryBeginRead(CONFIG, PROBE, 0)).isTrue();

    assertViolation("a read is in progress");
  }

  @Test
  void shouldDetectRequestsOutOfOrder() {
    progress.matched(200, PROBE, TAIL);
    progress.sent(205, 10, 0);
    progress.sent(203, 10, 0);

    assertViolation("out of order");
  }

  @Test
  void shouldDetectTooManyRequestsInFlight() {
    progress.matched(200, PROBE, TAIL);
    for (int i = 1; i <= 4; i++) {
      progress.sent(200 + i, 10, 0);
    }

    assertViolation("more requests");
  }

  @Test
  void shouldDetectTooManyBytesInFlight() {
    progress.matched(200, PROBE, TAIL);
    progress.sent(201, 1_000, 0);
    progress.sent(202, 1, 0);

    assertViolation("byte limit");
  }

  private void assertViolation(String message) {
    assertThatThrownBy(() -> progress.checkInvariants(CONFIG, 300, 250))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining(message);
  }

  @Test
  void shouldResetProgressForANewIncarnation() {
    progress.matched(200, PROBE, TAIL);
    progress.onResponse(77, false, 0);
    progress.measureCatchUp(100);
    progress.measureCatchUp(100);
    assertThat(progress.isCaughtUp()).isTrue();

    progress.becomeIncarnation(SECOND, 200);

    assertThat(progress.member()).isEqualTo(new Member(new NodeId("n2"), SECOND));
    assertThat(progress.matchIndex()).isZero();
    assertThat(progress.ackedRequestId()).isZero();
    assertThat(progress.isCaughtUp()).isFalse();
    assertThat(progress.mode()).isEqualTo(Mode.PROBE);
    assertThat(progress.nextIndex()).isEqualTo(201);
  }

  @Test
  @DisplayName("a follower is caught up if it has what was committed at the last heartbeat")
  void shouldBeCaughtUpWhenItKeepsPaceWithCommits() {
    progress.measureCatchUp(300);
    assertThat(progress.isCaughtUp()).isFalse();

    progress.matched(250, PROBE, TAIL);
    progress.measureCatchUp(400);
    assertThat(progress.isCaughtUp()).isFalse();

    progress.matched(400, PROBE, TAIL);
    progress.measureCatchUp(500);
    assertThat(progress.isCaughtUp()).isTrue();

    progress.measureCatchUp(600);
    assertThat(progress.isCaughtUp()).isFalse();
  }
}
