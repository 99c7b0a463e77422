package io.raftlog.internal.replica.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ControlRun.Claim.KeptKeys;
import io.raftlog.internal.format.entry.ControlRun.Seek.Mode;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.format.entry.KeyChanges;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what each operation on a group does to a slice's waiting keys. */
class StoredKeysTest {
  private static final SubscriptionId GROUP = SubscriptionId.of("hooks");
  private static final SubscriptionId SLICE = GROUP.slice(1, 2);
  private static final KeyProgress.Key OLDEST = new KeyProgress.Key(3, 10, 40, 1_000);
  private static final KeyProgress.Key SINGLE = new KeyProgress.Key(5, 20, 20, 0);
  private static final KeyProgress KEYS = new KeyProgress(2, 50, 21, 1, List.of(OLDEST, SINGLE));

  private final PositionTable table = new PositionTable();
  private long index;
  private long lastSeek;

  @BeforeEach
  void letTwoKeysWait() {
    seek(Mode.SLICE, 2, 10);
    table.apply(commitOf(10).withKeys(KEYS), ++index);
  }

  private void seek(Mode mode, int slices, long position) {
    index++;
    table.apply(new ControlRun.Seek(lastSeek, index, GROUP, mode, slices, position), index);
    lastSeek = index;
  }

  private ControlRun.Position commitOf(long position) {
    return new ControlRun.Position(SLICE, slice().generation(), position);
  }

  private ControlRun.Claim claimOf(SubscriptionId slice) {
    return ControlRun.Claim.keepingKeys(slice, table.get(slice).generation(), 1_000 + index);
  }

  private Subscribed slice() {
    return table.get(SLICE);
  }

  @Test
  void shouldEndTheWaitsOnlyAtASeekOfTheirOwnGroup() {
    seekOtherGroup();
    assertThat(areWaitsOver(table)).isFalse();
    assertThat(areWaitsOver(table.copy())).as("without the groups of the seeks").isFalse();

    seek(Mode.PAUSE, 0, 0);
    seekOtherGroup();

    assertThat(areWaitsOver(table)).isTrue();
    assertThat(areWaitsOver(table.copy())).as("without the groups of the seeks").isTrue();
  }

  @Test
  void shouldKeepTheWaitsOfACommitThatAnotherGroupsSeekHasOvertaken() {
    seekOtherGroup();

    table.apply(commitOf(10).withKeys(new KeyProgress(3, 50, 21, 1, KEYS.keys())), ++index);

    assertThat(areWaitsOver(table)).isFalse();
  }

  private void seekOtherGroup() {
    index++;
    table.apply(
        new ControlRun.Seek(lastSeek, index, SubscriptionId.of("other"), Mode.SLICE, 2, 0), index);
    lastSeek = index;
  }

  private static boolean areWaitsOver(PositionTable of) {
    return of.seeks().hasChanged(GROUP, of.get(SLICE).keys().lastSeek());
  }

  @Test
  void shouldOrderCommitsOfOneOffsetByTheirSequence() {
    KeyProgress earlier = new KeyProgress(1, 30, 30, 1, List.of(OLDEST));
    KeyProgress later = new KeyProgress(3, 60, 60, 1, List.of(OLDEST));

    assertThat(table.check(commitOf(10).withKeys(earlier))).isEqualTo(PositionTable.Answer.DONE);
    assertThat(table.check(commitOf(10).withKeys(KEYS))).isEqualTo(PositionTable.Answer.DONE);
    assertThat(table.check(commitOf(10))).isEqualTo(PositionTable.Answer.DONE);
    assertThat(table.check(commitOf(10).withKeys(later))).isEqualTo(PositionTable.Answer.NEXT);
  }

  @Test
  void shouldKeepTheKeysOnlyAcrossAClaimThatFollowsThem() {
    table.apply(claimOf(SLICE), ++index);
    assertThat(slice().keys()).isEqualTo(KEYS);
    assertThat(slice().resumeOffset()).isEqualTo(21);

    table.apply(claimOf(SLICE).droppingKeys(), ++index);
    assertThat(slice().keys()).isNull();
    assertThat(slice().resumeOffset()).isEqualTo(10);
  }

  @Test
  void shouldKeepOnlyWhatLiesBeyondAPlainCommit() {
    table.apply(commitOf(25), ++index);
    assertThat(slice().keys().keys()).containsExactly(new KeyProgress.Key(3, 25, 40, 1_000));
    assertThat(slice().ahead()).isEqualTo(50);

    table.apply(commitOf(50), ++index);
    assertThat(slice().keys()).isNull();
  }

  @Test
  void shouldSkipOnlyTheNextRecordOfAKeyOrOfTheSlice() {
    seek(Mode.SKIP, 0, 40);
    assertThat(slice().keys()).isEqualTo(KEYS);

    seek(Mode.SKIP, 0, 20);
    seek(Mode.SKIP, 0, 50);
    assertThat(slice().position()).isEqualTo(10);
    seek(Mode.SKIP, 0, 10);

    assertThat(slice().position()).isEqualTo(11);
    assertThat(slice().ahead()).isEqualTo(51);
    assertThat(slice().keys().keys()).containsExactly(new KeyProgress.Key(3, 11, 40, 1_000));
  }

  @Test
  void shouldKeepTheKeysAcrossAPauseAndDropThemAtASeek() {
    seek(Mode.PAUSE, 0, 0);
    seek(Mode.RESUME, 0, 0);
    assertThat(slice().keys()).isEqualTo(KEYS);

    seek(Mode.MOVE, 0, 10);
    assertThat(slice().keys()).isNull();
  }

  @Test
  void shouldKeepTheKeysOfAnEarlierSliceUntilAnOrdinaryClaim() {
    seek(Mode.RESLICE, 3, 0);
    table.apply(claimOf(GROUP.slice(0, 3)), ++index);
    assertThat(table.marks().progressOf(GROUP))
        .containsExactly(new GroupMarks.Progress(2, 1, 10, KEYS));

    table.apply(claimOf(GROUP.slice(0, 3)).droppingKeys(), ++index);
    assertThat(table.marks().progressOf(GROUP)).containsExactly(new GroupMarks.Progress(2, 1, 10));
  }

  @Test
  void shouldKeepTheKeysOfAnEarlierSliceWhenItsCountIsUsedAgain() {
    seek(Mode.RESLICE, 3, 0);
    seek(Mode.RESLICE, 2, 0);
    table.apply(commitOf(15), ++index);

    seek(Mode.RESLICE, 3, 0);

    assertThat(table.marks().progressOf(GROUP))
        .containsExactly(new GroupMarks.Progress(2, 1, 15, KEYS));
  }

  private static KeyProgress many(long sequence, int count) {
    return new KeyProgress(
        sequence,
        50,
        21,
        1,
        LongStream.range(0, count)
            .mapToObj(hash -> new KeyProgress.Key(hash, 10 + hash % 7, 40, hash))
            .toList());
  }

  private ControlRun.Position changeOf(KeyProgress base, KeyProgress next) {
    return commitOf(10).withKeys(KeyChanges.between(base, next));
  }

  @Test
  void shouldApplyChangesOnlyOnceAndOnlyToTheirBase() {
    ControlRun.Position first = changeOf(KEYS, many(3, 40));
    ControlRun.Position second = changeOf(many(3, 40), many(4, 35));
    assertThat(table.check(second)).isEqualTo(PositionTable.Answer.FENCED);

    table.apply(first, ++index);
    table.apply(second, ++index);

    assertThat(slice().keys()).isEqualTo(many(4, 35));
    assertThat(table.check(first)).isEqualTo(PositionTable.Answer.DONE);
    assertThat(table.check(second)).isEqualTo(PositionTable.Answer.DONE);
  }

  @Test
  void shouldRejectOnlyChangesThatAddKeysToAFullTable() {
    int max = KeyProgress.MAX_STORED_KEYS;
    KeyProgress full = many(3, max);
    table.apply(changeOf(KEYS, full), ++index);

    assertThat(table.check(changeOf(full, many(4, max + 1))))
        .isEqualTo(PositionTable.Answer.FENCED);
    assertThat(table.check(changeOf(full, many(4, max).before(30))))
        .isEqualTo(PositionTable.Answer.NEXT);
  }

  @Test
  void shouldDropOnlyManyKeysAtAClaimOfTheLastRelease() {
    table.apply(claimOf(SLICE).keeping(KeptKeys.FEW), ++index);
    assertThat(slice().keys()).isEqualTo(KEYS);
    table.apply(changeOf(KEYS, many(3, 33)), ++index);
    table.apply(claimOf(SLICE), ++index);
    assertThat(slice().keys()).isEqualTo(many(3, 33));

    table.apply(claimOf(SLICE).keeping(KeptKeys.FEW), ++index);

    assertThat(slice().keys()).isNull();
  }

  @Test
  void shouldDropManyKeysOfAnEarlierSliceAtAClaimOfTheLastRelease() {
    table.apply(changeOf(KEYS, many(3, 33)), ++index);
    seek(Mode.RESLICE, 3, 0);
    table.apply(claimOf(GROUP.slice(0, 3)), ++index);
    assertThat(table.marks().progressOf(GROUP))
        .containsExactly(new GroupMarks.Progress(2, 1, 10, many(3, 33)));

    table.apply(claimOf(GROUP.slice(0, 3)).keeping(KeptKeys.FEW), ++index);

    assertThat(table.marks().progressOf(GROUP)).containsExactly(new GroupMarks.Progress(2, 1, 10));
  }

  @Test
  void shouldStoreManyKeysInTheGoldenBytes() {
    table.apply(changeOf(KEYS, many(3, 33)), ++index);

    assertGolden("stored/many_waiting_keys");
  }

  @Test
  void shouldStoreTheKeysOfASliceAndOfAnEarlierSliceInTheGoldenBytes() {
    seek(Mode.RESLICE, 3, 0);
    SubscriptionId slice = GROUP.slice(0, 3);
    table.apply(
        new ControlRun.Position(slice, table.get(slice).generation(), 10).withKeys(KEYS), ++index);

    assertGolden("stored/waiting_keys");
  }

  private void assertGolden(String resource) {
    byte[] stores = PositionTableCodec.encodeStores(table);
    ByteBuffer bytes = ByteBuffer.allocate(PositionTableCodec.encodedBytes(table) + stores.length);
    PositionTableCodec.encode(table, bytes);

    GoldenBytes.assertGolden(
        resource, bytes.put(stores).flip(), "A change needs a new feature level.");
    ByteBuffer golden = ByteBuffer.wrap(GoldenBytes.read(resource));
    PositionTable stored = PositionTableCodec.decode(golden);
    PositionTableCodec.decodeStores(golden, stored);
    assertThat(stored.all()).isEqualTo(table.all());
  }
}
