package io.raftlog.internal.replica.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ControlRun.Seek.Mode;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable.Answer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PositionTableTest {
  private static final SubscriptionId GROUP = SubscriptionId.of("g");
  private static final SubscriptionId SECOND = GROUP.slice(1, 2);

  private final PositionTable table = new PositionTable();

  private long generation(SubscriptionId id) {
    return Objects.requireNonNull(table.get(id)).generation();
  }

  @Test
  void shouldFenceAClaimOfTheSameEntryByASeek() {
    table.apply(new ControlRun.Seek(0, 1, GROUP, Mode.SLICE, 2, 50), 1);
    table.apply(new ControlRun.Claim(SECOND, generation(SECOND), 2, 0), 2);
    table.apply(new ControlRun.Seek(1, 3, GROUP, Mode.MOVE, 0, 10), 2);

    assertThat(table.check(new ControlRun.Position(SECOND, 2, 60))).isEqualTo(Answer.FENCED);
    assertThat(table.groups().positions()).isEqualTo(Map.of("g", 10L));
  }

  @Test
  void shouldRewindOnlyTheSlicesThatAreAheadButFenceAll() {
    SubscriptionId first = GROUP.slice(0, 2);
    table.apply(new ControlRun.Seek(0, 1, GROUP, Mode.SLICE, 2, 50), 1);
    table.apply(new ControlRun.Claim(first, generation(first), 2, 0), 2);
    table.apply(new ControlRun.Position(SECOND, generation(SECOND), 90).confirming(80), 3);

    table.apply(new ControlRun.Seek(1, 3, GROUP, Mode.REWIND, 0, 70), 4);

    assertThat(table.groups().slicePositions().get("g")).containsExactly(50L, 70L);
    assertThat(Objects.requireNonNull(table.get(SECOND)).confirmed()).isEqualTo(70);
    assertThat(table.check(new ControlRun.Position(first, 2, 90))).isEqualTo(Answer.FENCED);
  }

  @Test
  void shouldRewindTheProgressOfEarlierSlices() {
    table.apply(new ControlRun.Seek(0, 1, GROUP, Mode.SLICE, 2, 50), 1);
    table.apply(new ControlRun.Position(SECOND, generation(SECOND), 90), 2);
    table.apply(new ControlRun.Seek(1, 2, GROUP, Mode.RESLICE, 3, 0), 3);

    table.apply(new ControlRun.Seek(3, 3, GROUP, Mode.REWIND, 0, 70), 4);

    assertThat(table.groups().slicePositions().get("g")).containsOnly(50L);
    assertThat(table.marks().progressOf(GROUP)).containsExactly(new GroupMarks.Progress(2, 1, 70));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRepeatExactlyTheRecordsFromTheTargetOnWhileKeysWait(boolean isResliced) {
    KeyProgress keys =
        new KeyProgress(
            1,
            90,
            80,
            1,
            List.of(new KeyProgress.Key(1, 60, 85, 0), new KeyProgress.Key(2, 80, 88, 0)));
    table.apply(new ControlRun.Seek(0, 1, GROUP, Mode.SLICE, 2, 50), 1);
    table.apply(new ControlRun.Position(SECOND, generation(SECOND), 60).withKeys(keys), 2);
    table.apply(new ControlRun.Seek(1, 2, GROUP, Mode.RESLICE, isResliced ? 3 : 2, 0), 3);

    for (long to : new long[] {95, 86, 80, 61, 60, 10}) {
      PositionTable rewound = table.copy();
      rewound.apply(new ControlRun.Seek(3, 3, GROUP, Mode.REWIND, 0, to), 4);

      Subscribed slice = rewound.get(SECOND);
      GroupMarks.Progress after =
          slice == null
              ? rewound.marks().progressOf(GROUP).get(0)
              : new GroupMarks.Progress(2, 1, slice.position(), slice.keys());
      assertThat(after.offset()).isEqualTo(Math.min(60, to));
      assertThat(after.keys() == null || after.keys().fitsCommitOf(60)).isTrue();
      for (long hash = 1; hash <= 3; hash++) {
        for (long offset = after.offset(); offset < 100; offset++) {
          assertThat(after.keys() != null && after.keys().isHandled(hash, offset))
              .as("key %s at %s after a rewind to %s", hash, offset, to)
              .isEqualTo(offset < to && keys.isHandled(hash, offset));
        }
      }
    }
  }

  @Test
  void shouldApplyNoSeekTwice() {
    ControlRun.Seek first = new ControlRun.Seek(0, 1, GROUP, Mode.SLICE, 2, 50);
    table.apply(first, 1);
    assertThat(table.check(first)).isEqualTo(Answer.DONE);

    table.apply(new ControlRun.Seek(1, 2, GROUP, Mode.REMOVE, 0, 0), 2);

    assertThat(table.check(first)).isEqualTo(Answer.FENCED);
    assertThat(table.groups().positions()).isEmpty();
  }

  @Test
  void shouldResliceFromTheLowestCommittedOffset() {
    table.apply(new ControlRun.Seek(0, 1, GROUP, Mode.SLICE, 2, 50), 1);
    table.apply(new ControlRun.Position(SECOND, generation(SECOND), 90), 2);
    assertThat(table.check(new ControlRun.Claim(GROUP, 0, 2, 0))).isEqualTo(Answer.FENCED);

    table.apply(new ControlRun.Seek(1, 3, GROUP, Mode.SLICE, 3, 0), 3);

    assertThat(table.slicesOf(GROUP)).map(table::positionOf).containsExactly(50L, 50L, 50L);
  }
}
