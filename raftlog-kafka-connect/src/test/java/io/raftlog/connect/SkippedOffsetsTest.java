package io.raftlog.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SkippedOffsetsTest {
  @Test
  void shouldMergeRangesInAnyOrderWithoutCoveringAnotherOffset() {
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      SkippedOffsets skipped = new SkippedOffsets();
      BitSet model = new BitSet();
      for (int range = 0; range < 12; range++) {
        int from = random.nextInt(40);
        int to = from + random.nextInt(6);
        skipped.add(from, to);
        model.set(from, to);
      }

      for (int offset = 0; offset < 50; offset++) {
        boolean isInsideARange = offset > 0 && model.get(offset - 1);
        assertThat(skipped.endOfRangeAt(offset))
            .isEqualTo(isInsideARange ? offset : model.nextClearBit(offset));
      }
    }
  }
}
