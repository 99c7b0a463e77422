package io.raftlog.internal.replica.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HiddenRangesTest {
  private final PositionTable positions = new PositionTable();

  @Test
  void shouldJoinRangesThatTouchOrOverlapAndNoOthers() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 50; round++) {
      HiddenRanges ranges = new HiddenRanges(() -> positions);
      BitSet expected = new BitSet();
      for (int i = 0; i < 15; i++) {
        int from = random.nextInt(60);
        int to = from + random.nextInt(8);
        ranges.add(from, to);
        expected.set(from, to);
      }

      for (int offset = 0; offset < 70; offset++) {
        assertThat(ranges.endOf(offset)).isEqualTo(expected.nextClearBit(offset));
      }
    }
  }

  @Test
  void shouldForgetOldRangesExceptThoseWithAPosition() {
    HiddenRanges ranges = new HiddenRanges(() -> positions);
    positions.apply(new ControlRun.Claim(SubscriptionId.of("s"), 0, 1, 3), 1);
    long end = 6L * HiddenRanges.MAX_RANGES;

    for (long offset = 0; offset < end; offset += 2) {
      ranges.add(offset, offset + 1);
    }

    assertThat(LongStream.range(0, end).filter(at -> ranges.endOf(at) > at).toArray())
        .hasSizeLessThanOrEqualTo(HiddenRanges.MAX_RANGES)
        .startsWith(2)
        .endsWith(end - 2);
  }
}
