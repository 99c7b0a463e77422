package io.raftlog.internal.replica.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ControlRun.Seek.Mode;
import io.raftlog.internal.format.entry.SubscriptionId;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how commits and seeks change the confirmed offsets and store id of a two-slice group. */
class ConfirmedOffsetsTest {
  private static final SubscriptionId GROUP = SubscriptionId.of("billing");
  private static final SubscriptionId FIRST = GROUP.slice(0, 2);
  private static final SubscriptionId SECOND = GROUP.slice(1, 2);
  private static final UUID STORE = new UUID(1, 1);

  private final PositionTable table = new PositionTable();
  private long index;

  @BeforeEach
  void confirm10And40() {
    apply(new ControlRun.Claim(GROUP, 0, 1, 0, true));
    seek(Mode.SLICE, 2, 0);
    apply(new ControlRun.StoreBinding(FIRST, generation(FIRST), STORE));
    commit(FIRST, 20, 10);
    commit(SECOND, 50, 40);
  }

  @Test
  void shouldKeepTheFirstStoreIdForAllSlices() {
    var other = new ControlRun.StoreBinding(SECOND, generation(SECOND), new UUID(2, 2));

    assertThat(table.check(other)).isEqualTo(PositionTable.Answer.DONE);
    assertThat(table.get(SECOND).storeId()).isEqualTo(STORE);
  }

  @Test
  void shouldNotChangeConfirmedOffsetsWithAClaimAPlainCommitOrASkip() {
    apply(new ControlRun.Claim(FIRST, generation(FIRST), 9, 0));
    commit(FIRST, 30, ControlRun.UNTRACKED);
    seek(Mode.SKIP, 0, 30);

    assertThat(table.get(FIRST)).isEqualTo(new Subscribed(generation(FIRST), 0, 31, 10, STORE));
  }

  @Test
  void shouldLowerOnlyTheOffsetsBeyondASeekAndReleaseTheStoreId() {
    var delayed = new ControlRun.StoreBinding(FIRST, generation(FIRST), STORE);

    seek(Mode.MOVE, 0, 25);

    assertThat(table.get(FIRST).confirmed()).isEqualTo(10);
    assertThat(table.get(SECOND).confirmed()).isEqualTo(25);
    assertThat(table.get(FIRST).storeId()).isNull();
    assertThat(table.check(delayed)).isEqualTo(PositionTable.Answer.FENCED);
  }

  @Test
  void shouldKeepTheOffsetsOfAnEarlierSliceCount() {
    seek(Mode.RESLICE, 3, 0);

    SubscriptionId added = GROUP.slice(2, 3);
    assertThat(table.get(added)).isEqualTo(new Subscribed(generation(added), 0, 20, 0, STORE));
    assertThat(table.marks().confirmedOf(GROUP))
        .containsExactlyInAnyOrder(
            new GroupMarks.Progress(2, 0, 10), new GroupMarks.Progress(2, 1, 40));
    assertThat(table.lowestPosition()).isEqualTo(20);
  }

  @Test
  void shouldLowerEarlierOffsetsWithASeek() {
    seek(Mode.RESLICE, 3, 0);
    seek(Mode.MOVE, 0, 25);

    assertThat(table.marks().confirmedOf(GROUP))
        .containsExactlyInAnyOrder(
            new GroupMarks.Progress(2, 0, 10), new GroupMarks.Progress(2, 1, 25));
  }

  @Test
  void shouldDropEarlierOffsetsThatANewerSliceHasPassed() {
    seek(Mode.RESLICE, 3, 0);
    commit(GROUP.slice(0, 3), 30, 30);
    seek(Mode.RESLICE, 1, 0);

    assertThat(table.marks().confirmedOf(GROUP))
        .containsExactlyInAnyOrder(
            new GroupMarks.Progress(2, 1, 40), new GroupMarks.Progress(3, 0, 30));
  }

  @Test
  void shouldLeaveNothingOfARemovedGroup() {
    seek(Mode.RESLICE, 3, 0);
    seek(Mode.REMOVE, 0, 0);

    assertThat(table.ids()).containsExactly(SubscriptionId.SEEKS);
  }

  private void commit(SubscriptionId slice, long position, long confirmed) {
    apply(new ControlRun.Position(slice, generation(slice), position).confirming(confirmed));
  }

  private void seek(Mode mode, int slices, long position) {
    long last = table.logMarks().hasSeeks() ? generation(SubscriptionId.SEEKS) : 0;
    apply(new ControlRun.Seek(last, index + 1, GROUP, mode, slices, position));
  }

  private long generation(SubscriptionId id) {
    return table.get(id).generation();
  }

  private void apply(ControlRun.OfSubscription run) {
    table.apply(run, ++index);
  }
}
