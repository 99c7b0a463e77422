package io.raftlog.internal.replica.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ControlRun.Seek.Mode;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.format.entry.SubscriptionId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupMarksTest {
  private static final SubscriptionId GROUP = SubscriptionId.of("a/b/c");

  private final PositionTable table = new PositionTable();
  private long index;
  private long lastSeek;

  @BeforeEach
  void createTwoSlicesAtDifferentOffsets() {
    seek(Mode.SLICE, 2, 10);
    commit(GROUP.slice(1, 2), 50);
  }

  private void seek(Mode mode, int slices, long position) {
    index++;
    table.apply(new ControlRun.Seek(lastSeek, index, GROUP, mode, slices, position), index);
    lastSeek = index;
  }

  private void commit(SubscriptionId slice, long position) {
    table.apply(new ControlRun.Position(slice, table.get(slice).generation(), position), ++index);
  }

  @Test
  void shouldNeedNoMarkForAMultipleOfTheSliceCount() {
    seek(Mode.RESLICE, 4, 0);

    assertThat(table.groups().slicePositions())
        .isEqualTo(Map.of("a/b/c", List.of(10L, 50L, 10L, 50L)));
    assertThat(table.marks().count()).isZero();
  }

  @Test
  void shouldStoreProgressAndAPauseInTheGoldenBytes() {
    seek(Mode.RESLICE, 3, 0);
    seek(Mode.PAUSE, 0, 0);
    ByteBuffer bytes = ByteBuffer.allocate(PositionTableCodec.encodedBytes(table));
    PositionTableCodec.encode(table, bytes);

    GoldenBytes.assertGolden(
        "stored/group_marks", bytes.flip(), "A change needs a new feature level.");
    PositionTable stored =
        PositionTableCodec.decode(ByteBuffer.wrap(GoldenBytes.read("stored/group_marks")));
    assertThat(stored.groups().slicePositions()).isEqualTo(Map.of("a/b/c", List.of(10L, 10L, 10L)));
    assertThat(stored.marks().progressOf(GROUP)).containsExactly(new GroupMarks.Progress(2, 1, 50));
    assertThat(stored.marks().isPaused(GROUP)).isTrue();
  }

  @Test
  void shouldDropProgressAtASeekAndThePauseAtARemoval() {
    seek(Mode.RESLICE, 3, 0);
    seek(Mode.PAUSE, 0, 0);

    seek(Mode.MOVE, 0, 0);
    assertThat(table.marks().progressOf(GROUP)).isEmpty();
    assertThat(table.marks().isPaused(GROUP)).isTrue();
    seek(Mode.REMOVE, 0, 0);
    assertThat(table.marks().count()).isZero();
  }

  @Test
  void shouldDropProgressThatAllSlicesHavePassedAtTheNextChange() {
    seek(Mode.RESLICE, 1, 0);
    commit(GROUP, 50);

    seek(Mode.RESLICE, 3, 0);

    assertThat(table.marks().count()).isZero();
  }
}
