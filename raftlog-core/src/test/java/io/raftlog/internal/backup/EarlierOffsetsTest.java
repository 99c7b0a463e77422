package io.raftlog.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.format.entry.TrimState;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ReplicatedTables;
import io.raftlog.internal.replica.tables.GroupMarks;
import io.raftlog.internal.replica.tables.Subscribed;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class EarlierOffsetsTest {
  private static final SubscriptionId GROUP = SubscriptionId.of("billing");
  private static final SubscriptionId WAITING = GROUP.slice(1, 2);
  private static final KeyProgress KEYS =
      new KeyProgress(1, 90, 90, 1, List.of(new KeyProgress.Key(3, 40, 60, 1_000)));

  private final ReplicatedTables tables = Checkpoint.empty().tables();

  @Test
  void shouldUndoALaterCommitAndItsTrim() {
    rewindAfter(new ControlRun.Position(GROUP, 1, 50));

    assertThat(tables.positions().positionOf(GROUP)).isEqualTo(10);
    assertThat(tables.trim().startOffset()).isEqualTo(10);
  }

  @Test
  void shouldKeepALaterCommitWithResults() {
    rewindAfter(
        new ControlRun.Position(GROUP, 1, 30, 1, ByteBuffer.allocate(9)),
        new ControlRun.Position(GROUP, 1, 50));

    assertThat(tables.positions().positionOf(GROUP)).isEqualTo(30);
  }

  @Test
  void shouldLeaveTheOffsetOfAStateMachine() {
    rewindAfter(
        new ControlRun.Claim(SubscriptionId.SNAPSHOT, 0, 7, 0),
        new ControlRun.Position(SubscriptionId.SNAPSHOT, 2, 50));

    assertThat(tables.positions().logMarks().trimLimit()).isEqualTo(50);
  }

  @Test
  void shouldGiveNewSlicesTheEarlierOffset() {
    rewindAfter(
        new ControlRun.Position(GROUP, 1, 50),
        new ControlRun.Seek(0, 7, GROUP, ControlRun.Seek.Mode.SLICE, 2, 0));

    assertThat(tables.positions().slicesOf(GROUP))
        .map(tables.positions()::positionOf)
        .containsExactly(10L, 10L);
  }

  @Test
  void shouldStoreARecreatedGroupAtItsNewStart() {
    rewindAfter(
        new ControlRun.Removal(GROUP, 1),
        new ControlRun.Claim(GROUP, 0, 7, 40),
        new ControlRun.Position(GROUP, 3, 50));

    assertThat(tables.positions().positionOf(GROUP)).isEqualTo(40);
  }

  @Test
  void shouldKeepTheProgressOfAnEarlierSliceCount() {
    resliceWithLag();

    new EarlierOffsets(tables).rewind(tables);

    assertThat(tables.positions().marks().progressOf(GROUP))
        .containsExactly(new GroupMarks.Progress(2, 1, 40));
  }

  @Test
  void shouldDropTheProgressOfAnEarlierSliceCountAfterALaterSeek() {
    resliceWithLag();
    EarlierOffsets offsets = new EarlierOffsets(tables);

    apply(offsets, new ControlRun.Seek(4, 9, GROUP, ControlRun.Seek.Mode.MOVE, 0, 0), 5);
    offsets.rewind(tables);

    assertThat(tables.positions().marks().progressOf(GROUP)).isEmpty();
  }

  @Test
  void shouldStoreOnlyCapturedProgressForALaterSliceCountChange() {
    divideWithLag();
    EarlierOffsets offsets = new EarlierOffsets(tables);

    apply(offsets, new ControlRun.Position(GROUP.slice(1, 2), 2, 90), 4);
    apply(offsets, new ControlRun.Seek(1, 8, GROUP, ControlRun.Seek.Mode.RESLICE, 3, 0), 5);
    offsets.rewind(tables);

    assertThat(tables.positions().marks().progressOf(GROUP))
        .containsExactlyInAnyOrder(
            new GroupMarks.Progress(2, 0, 10), new GroupMarks.Progress(2, 1, 40));
  }

  @Test
  void shouldKeepTheCapturedKeysThroughLaterCommitsAndOwners() {
    EarlierOffsets offsets = captureWaitingKey();
    KeyProgress later = new KeyProgress(2, 99, 99, 1, List.of(new KeyProgress.Key(3, 50, 95, 0)));

    apply(offsets, new ControlRun.Position(WAITING, 2, 50).withKeys(later), 5);
    apply(offsets, ControlRun.Claim.keepingKeys(WAITING, 2, 9), 6);
    offsets.rewind(tables);

    assertThat(tables.positions().get(WAITING))
        .returns(40L, Subscribed::position)
        .returns(KEYS, Subscribed::keys);
  }

  @Test
  void shouldDropTheCapturedKeysAfterAClaimThatIgnoresThem() {
    assertThat(keysAfter(new ControlRun.Claim(WAITING, 2, 9, 0))).isNull();
  }

  @Test
  void shouldDropTheCapturedKeysAfterASeek() {
    assertThat(keysAfter(seek(GROUP, ControlRun.Seek.Mode.MOVE, 0, 45))).isNull();
  }

  @Test
  void shouldRewindTheCapturedKeys() {
    assertThat(keysAfter(seek(GROUP, ControlRun.Seek.Mode.REWIND, 0, 45)))
        .isEqualTo(KEYS.before(45));
  }

  @Test
  void shouldKeepTheCapturedDueTimesValidAfterASeekOfAnotherGroup() {
    assertThat(keysAfter(seek(SubscriptionId.of("other"), ControlRun.Seek.Mode.SLICE, 2, 0)))
        .isEqualTo(new KeyProgress(1, 90, 90, 5, KEYS.keys()));
  }

  @Test
  void shouldKeepTheCapturedKeysInAnEarlierSliceAfterASliceCountChange() {
    EarlierOffsets offsets = captureWaitingKey();

    apply(offsets, seek(GROUP, ControlRun.Seek.Mode.RESLICE, 3, 0), 5);
    offsets.rewind(tables);

    assertThat(tables.positions().marks().progressOf(GROUP))
        .contains(new GroupMarks.Progress(2, 1, 40, KEYS));
  }

  @Test
  void shouldDropTheKeysOfEarlierSlicesAfterAClaimThatIgnoresThem() {
    EarlierOffsets offsets = captureWaitingKey();
    apply(offsets, seek(GROUP, ControlRun.Seek.Mode.RESLICE, 3, 0), 5);
    SubscriptionId slice = GROUP.slice(0, 3);

    apply(
        offsets, new ControlRun.Claim(slice, tables.positions().get(slice).generation(), 9, 0), 6);
    offsets.rewind(tables);

    assertThat(tables.positions().marks().progressOf(GROUP))
        .contains(new GroupMarks.Progress(2, 1, 40));
  }

  private EarlierOffsets captureWaitingKey() {
    divideWithLag();
    tables.apply(new ControlRun.Position(WAITING, 2, 40).withKeys(KEYS), 4);
    return new EarlierOffsets(tables);
  }

  private static ControlRun.Seek seek(
      SubscriptionId group, ControlRun.Seek.Mode mode, int slices, long position) {
    return new ControlRun.Seek(1, 8, group, mode, slices, position);
  }

  private KeyProgress keysAfter(ControlRun.OfSubscription run) {
    EarlierOffsets offsets = captureWaitingKey();
    apply(offsets, run, 5);
    offsets.rewind(tables);
    return tables.positions().get(WAITING).keys();
  }

  @Test
  void shouldStoreTheConfirmedOffsetOfTheCapturedCommit() {
    tables.apply(new ControlRun.Claim(GROUP, 0, 1, 0, true), 1);
    tables.apply(new ControlRun.Position(GROUP, 1, 10).confirming(6), 2);
    EarlierOffsets offsets = new EarlierOffsets(tables);

    apply(offsets, new ControlRun.Position(GROUP, 1, 50).confirming(50), 3);
    offsets.rewind(tables);

    assertThat(tables.positions().get(GROUP).confirmed()).isEqualTo(6);
  }

  @Test
  void shouldKeepACommitWithResultsWhenTheOwnerChanges() {
    rewindAfter(
        new ControlRun.Position(GROUP, 1, 30, 1, ByteBuffer.allocate(9)),
        new ControlRun.Claim(GROUP, 1, 7, 0));

    assertThat(tables.positions().positionOf(GROUP)).isEqualTo(30);
  }

  @Test
  void shouldNotRewindAStateMachineThatExistedBeforeTheBackup() {
    tables.apply(new ControlRun.Claim(SubscriptionId.SNAPSHOT, 0, 7, 5), 1);

    rewindAfter(new ControlRun.Position(SubscriptionId.SNAPSHOT, 1, 50));

    assertThat(tables.positions().logMarks().trimLimit()).isEqualTo(50);
  }

  @Test
  void shouldDropTheProgressOfAGroupThatALaterEntryRemoves() {
    tables.apply(new ControlRun.Claim(GROUP, 0, 1, 10), 1);
    tables.positions().marks().addProgress(GROUP.slice(1, 2), 40, null);
    EarlierOffsets offsets = new EarlierOffsets(tables);
    LogEntry removal = StoppedReplica.control(2, 0, new ControlRun.Removal(GROUP, 1));
    tables.feed(removal, subject -> {});

    offsets.add(removal);
    offsets.rewind(tables);

    assertThat(tables.positions().marks().progressOf(GROUP)).isEmpty();
  }

  /** Creates two slices at the offsets 10 and 40. */
  private void divideWithLag() {
    tables.apply(new ControlRun.Seek(0, 7, GROUP, ControlRun.Seek.Mode.SLICE, 2, 10), 1);
    SubscriptionId slice = GROUP.slice(1, 2);
    tables.apply(new ControlRun.Claim(slice, tables.positions().get(slice).generation(), 1, 0), 2);
    tables.apply(new ControlRun.Position(slice, 2, 40), 3);
  }

  private void resliceWithLag() {
    divideWithLag();
    tables.apply(new ControlRun.Seek(1, 8, GROUP, ControlRun.Seek.Mode.RESLICE, 3, 0), 4);
  }

  private void apply(EarlierOffsets offsets, ControlRun.OfSubscription run, long index) {
    tables.apply(run, index);
    offsets.apply(run, index);
  }

  @Test
  void shouldLowerATrimEntryAndKeepItValid() {
    ByteBuffer body = TrimState.NONE.startingAt(50).encode();
    int length = EntryLayout.HEADER_BYTES + body.remaining();
    LogEntry trim =
        LogEntry.seal(
            new EntryHeader(EntryKind.TRIM, length, 0, 9, 1, 60, 0, 0),
            ByteBuffer.allocate(length).position(EntryLayout.HEADER_BYTES).put(body).clear());

    assertThat(LogEntry.parse(EarlierOffsets.limitTrim(trim, 10).bytes()).trim())
        .isEqualTo(TrimState.NONE.startingAt(10));
  }

  /** Captures the group at offset 10, applies the runs from index 2 on, and trims to offset 50. */
  private void rewindAfter(ControlRun.OfSubscription... runs) {
    tables.apply(new ControlRun.Claim(GROUP, 0, 1, 10), 1);
    EarlierOffsets offsets = new EarlierOffsets(tables);
    for (int i = 0; i < runs.length; i++) {
      tables.apply(runs[i], i + 2);
      offsets.apply(runs[i], i + 2);
    }
    tables.setTrim(tables.trim().startingAt(50));
    offsets.rewind(tables);
  }
}
