package io.raftlog.internal.replica.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The offsets at which timestamps decrease because a clock was wrong. Between two such steps,
 * timestamps never decrease, so a binary search by time works. Immutable.
 *
 * @param offsets the first offset after each step, ascending
 */
public record TimeSteps(List<Long> offsets) {
  public static final TimeSteps NONE = new TimeSteps(List.of());

  /**
   * The maximum number of steps, limited because they are stored with every write. The oldest steps
   * are dropped first.
   */
  static final int MAX_STEPS = 32;

  public TimeSteps {
    offsets = List.copyOf(offsets);
  }

  /**
   * Returns these steps with a step at {@code offset} added. An offset at or before the last step
   * is ignored, because a restart replays entries whose steps are already known.
   */
  public TimeSteps with(long offset) {
    if (!offsets.isEmpty() && offset <= offsets.get(offsets.size() - 1)) {
      return this;
    }
    List<Long> more = new ArrayList<>(offsets);
    more.add(offset);
    return new TimeSteps(more.subList(Math.max(0, more.size() - MAX_STEPS), more.size()));
  }

  int encodedBytes() {
    return 1 + Long.BYTES * offsets.size();
  }

  /** Writes u8 number of steps, and u64 for each. */
  void encode(ByteBuffer to) {
    to.put((byte) offsets.size());
    offsets.forEach(to::putLong);
  }

  static TimeSteps decode(ByteBuffer from) {
    List<Long> steps = new ArrayList<>();
    for (int count = from.get(); count > 0; count--) {
      steps.add(from.getLong());
    }
    return new TimeSteps(steps);
  }
}
