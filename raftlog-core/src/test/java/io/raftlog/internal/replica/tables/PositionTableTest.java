package io.raftlog.internal.replica.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ControlRun.Seek.Mode;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable.Answer;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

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
    assertThat(table.groupPositions()).isEqualTo(Map.of("g", 10L));
  }

  @Test
  void shouldApplyNoSeekTwice() {
    ControlRun.Seek first = new ControlRun.Seek(0, 1, GROUP, Mode.SLICE, 2, 50);
    table.apply(first, 1);
    assertThat(table.check(first)).isEqualTo(Answer.DONE);

    table.apply(new ControlRun.Seek(1, 2, GROUP, Mode.REMOVE, 0, 0), 2);

    assertThat(table.check(first)).isEqualTo(Answer.FENCED);
    assertThat(table.groupPositions()).isEmpty();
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
