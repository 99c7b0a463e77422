package io.raftlog.internal.consumer;

import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.support.ConsumerProblem;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a consumer is idle while its group has another slice count than the consumer's
 * options. Used only by the serial tasks of its {@link GroupConsumer}.
 */
final class CountChangeWait {
  private final ConsumeCall call;
  private final SubscriptionId firstSlice;
  private long lastSeek;
  private OptionalLong sinceNanos = OptionalLong.empty();

  CountChangeWait(ConsumeCall call) {
    this.call = call;
    this.firstSlice = call.group().slice(0, call.options().slices());
  }

  /** Whether {@link #update} would find nothing to do. */
  boolean isQuiescent(boolean ownsSlices) {
    return sinceNanos.isEmpty() && (ownsSlices || otherCount() == 0);
  }

  /** Returns the explanation once the wait has lasted longer than an ordinary change, or null. */
  @Nullable ConsumerProblem update(boolean ownsSlices, long nowNanos) {
    int stored = ownsSlices ? 0 : otherCount();
    long limitNanos = Timings.COUNT_CHANGE_WAIT_NANOS;
    if (stored == 1) {
      // Groups that are created together start with one slice (see Seeks.create), and the log
      // divides them one at a time. Allow for the other groups' seeks, and for the owner's backoff.
      limitNanos += Timings.COUNT_CHANGE_BACKOFF.maxNanos();
      long seek = Seeks.lastSeek(call.log());
      if (seek != lastSeek) {
        lastSeek = seek;
        sinceNanos = OptionalLong.empty();
      }
    }
    sinceNanos = stored == 0 ? OptionalLong.empty() : OptionalLong.of(sinceNanos.orElse(nowNanos));
    return nowNanos - sinceNanos.orElse(nowNanos) >= limitNanos
        ? ConsumerProblem.awaitsCountChange(stored, call.options().slices())
        : null;
  }

  /** Returns the group's slice count, or 0 if it matches, or if the group is missing or paused. */
  private int otherCount() {
    PositionTable table = call.log().positions();
    return table.get(firstSlice) != null || table.marks().isPaused(call.group())
        ? 0
        : table.slicesOf(call.group()).size();
  }
}
